package io.venation.security;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Allows a node one kind of request. The printed form is {@code send:DIR}, {@code read:STREAM}, {@code store-read},
 * {@code store-write}, {@code member}, {@code operate} or {@code publish:ID}.
 *
 * @param kind   of the request.
 * @param object a directory for {@link Kind#SEND}, the name of a stream for {@link Kind#READ}, a stream id for {@link
 *               Kind#PUBLISH}, otherwise empty.
 */
public record Permission(Kind kind, String object) {
    /** Kinds of requests. */
    public enum Kind {
        /** Send files into a directory or below it. */
        SEND("send"),
        /** Read a stream of a link. */
        READ("read"),
        /** Read the served store. */
        STORE_READ("store-read"),
        /** Write to the served store. */
        STORE_WRITE("store-write"),
        /** Take part in the network as a node. */
        MEMBER("member"),
        /** Control a node of a network. */
        OPERATE("operate"),
        /** Send on an encrypted stream of an application. */
        PUBLISH("publish");

        private final String text;

        Kind(final String text) {
            this.text = text;
        }

        /** Returns the printed form of a permission of this kind. */
        String text(final String object) {
            return hasObject() ? text + ":" + object : text;
        }

        private boolean hasObject() {
            return this == SEND || this == READ || this == PUBLISH;
        }
    }

    /** Spaces and commas separate the entries of the file. */
    private static final Pattern OBJECT = Pattern.compile("[^\\s,\\p{Cntrl}]+");

    /** Allows a node to take part in the network. */
    public static final Permission MEMBER = new Permission(Kind.MEMBER, "");

    /** Checks the object. */
    public Permission {
        if (kind.hasObject() != OBJECT.matcher(object).matches()
                || kind == Kind.SEND && !object.startsWith("/")
                || (kind == Kind.PUBLISH && !isStreamId(object))) {
            throw new IllegalArgumentException(kind.text(object) + ": "
                    + switch (kind) {
                        case SEND -> "must be send: and an absolute path without spaces and commas";
                        case READ -> "must be read: and the name of a stream without spaces and commas";
                        case PUBLISH -> "must be publish: and a stream id, for example publish:10";
                        default -> "must be " + kind.text;
                    });
        }
    }

    private static boolean isStreamId(final String text) {
        try {
            return Integer.toString(Integer.parseInt(text)).equals(text);
        } catch (final NumberFormatException _) {
            return false;
        }
    }

    /**
     * Parses the printed form.
     *
     * @param text printed form.
     * @return the permission.
     * @throws IllegalArgumentException if the text is invalid. The message is one line for the user.
     */
    public static Permission parse(final String text) {
        final int colon = text.indexOf(':');
        final String name = colon < 0 ? text : text.substring(0, colon);
        for (final Kind kind : Kind.values()) {
            if (kind.text.equals(name)) {
                return new Permission(kind, colon < 0 ? "" : text.substring(colon + 1));
            }
        }
        throw new IllegalArgumentException(text
                + ": must be send:DIR, read:STREAM, store-read, store-write, member or operate, separated by commas."
                + " An encrypted stream needs publish:ID");
    }

    /** Returns whether this permission allows a request. */
    boolean covers(final Kind requestKind, final String requestObject) {
        return kind == requestKind
                && (kind == Kind.SEND
                        ? Path.of(requestObject)
                                .normalize()
                                .startsWith(Path.of(object).normalize())
                        : object.equals(requestObject));
    }

    @Override
    public String toString() {
        return kind.text(object);
    }
}
