package io.venation.object;

/** Names the first rule that a frame of an object breaks. */
public enum ObjectFault implements FrameFault {
    /** No fault. */
    NONE("good"),
    /** The source does not have the frame. */
    MISSING_FRAME("missing"),
    /** The bytes of the frame do not match its digest. */
    WRONG_ADDRESS("does not match its digest"),
    /**
     * The frame does not start with the magic of a node, or it is a file where a directory is expected, or the reverse.
     */
    NOT_A_NODE("not a node of the expected kind"),
    /** The version of the format is not supported. */
    UNKNOWN_VERSION("unknown version of a file or directory"),
    /** The level is above the highest one, or is not the one that the reference requires. */
    WRONG_LEVEL("level is not the expected one"),
    /** Reserved bytes, or bytes after the last used one, are not zero. */
    NOT_ZERO("unused bytes are not zero"),
    /** A node has more entries or references than fit into a frame, or none although it needs some. */
    WRONG_COUNT("invalid number of entries"),
    /** Lengths do not add up, or differ from the length in the reference. */
    WRONG_LENGTH("lengths do not add up"),
    /** An entry is truncated, or its kind, mode, time or length is invalid. */
    WRONG_ENTRY("malformed entry"),
    /** A name is empty, {@code .} or {@code ..}, or contains a slash or a zero byte. */
    WRONG_NAME("invalid file name"),
    /** Names do not ascend, or a name occurs twice. */
    WRONG_ORDER("names do not ascend");

    private final String sentence;

    ObjectFault(final String sentence) {
        this.sentence = sentence;
    }

    @Override
    public boolean isNone() {
        return this == NONE;
    }

    @Override
    public String sentence() {
        return sentence;
    }
}
