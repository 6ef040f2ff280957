package io.venation.tree;

import io.venation.object.FrameFault;

/** Names the first rule that a node of an ordered map breaks. */
public enum TreeFault implements FrameFault {
    /** No fault. */
    NONE("good"),
    /** The source does not have the frame. */
    MISSING_FRAME("missing"),
    /** The frame does not start with the magic of a node. */
    NOT_A_NODE("not a node of an ordered map"),
    /** The version of the format is not supported. */
    UNKNOWN_VERSION("unknown version of an ordered map"),
    /** The level is above the highest one, or is not one below the parent. */
    WRONG_LEVEL("level is not the expected one"),
    /** The salt differs from that of the root. */
    FOREIGN_SALT("salt differs from that of the ordered map"),
    /** The form of the values is unknown, or differs from that of the root. */
    FOREIGN_FORM("form of the values differs from that of the ordered map"),
    /** Reserved bytes, or bytes between entries and bounds, are not zero. */
    NOT_ZERO("unused bytes are not zero"),
    /** The node has more entries than fit into a frame, or none although it needs some. */
    WRONG_COUNT("invalid number of entries"),
    /** The bounds of an entry are outside the area for entries. */
    WRONG_BOUND("an entry is outside its area"),
    /** A value is longer than allowed, or a reference to a child has the wrong length. */
    WRONG_VALUE_LENGTH("a value has an invalid length"),
    /** A typed value has an unknown kind, or a length that does not match its kind. */
    WRONG_VALUE("malformed typed value"),
    /** Keys do not ascend, in this node or after the previous one. */
    WRONG_ORDER("keys do not ascend"),
    /** The last key differs from the one in the parent. */
    WRONG_LAST_KEY("last key differs from the one in the parent"),
    /** The numbers of entries below do not add up to the stated number. */
    WRONG_ENTRY_COUNT("numbers of entries do not add up");

    private final String sentence;

    TreeFault(final String sentence) {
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
