package io.venation.security;

import io.venation.security.internal.PermittedStream;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Allows a node one kind of request. The printed form is {@code send:DIR}, {@code read:STREAM}, {@code store-read},
 * {@code store-write}, {@code member}, {@code operate}, {@code publish:ID}, {@code subscribe:ID}, {@code delete:DIR},
 * {@code owners:DIR} or {@code hard-links:DIR}. A directory with spaces is printed in double quotes.
 *
 * @param kind   of the request.
 * @param object a directory for the kinds with DIR, the name of a stream for {@link Kind#READ} and {@link Kind#PROMOTE}, or {@code *} for all
 *               streams; a stream id for {@link Kind#PUBLISH} and {@link Kind#SUBSCRIBE}, otherwise empty.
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
        PUBLISH("publish"),
        /** Delete files in a directory or below it, as part of a transfer. */
        DELETE("delete"),
        /** Set the owners of files that the node sends into a directory or below it. */
        OWNERS("owners"),
        /** Create hard links between files that the node sends into a directory or below it. */
        HARD_LINKS("hard-links"),

        /** Become the original of the stream with a name, or report that another site has. This stops the writer here. */
        PROMOTE("promote"),
        /** Receive an encrypted stream from an application that listens. */
        SUBSCRIBE("subscribe");

        private final String text;

        Kind(final String text) {
            this.text = text;
        }

        /** Returns the printed form of a permission of this kind. */
        String text(final String object) {
            if (hasDirectory() && SPACE.matcher(object).find() && !object.contains("\"")) {
                return text + ":\"" + object + "\"";
            }
            return hasObject() ? text + ":" + object : text;
        }

        private boolean hasObject() {
            return hasDirectory() || hasStream() || this == PUBLISH || this == SUBSCRIBE;
        }

        private boolean hasStream() {
            return this == READ || this == PROMOTE;
        }

        private boolean hasDirectory() {
            return this == SEND || this == DELETE || this == OWNERS || this == HARD_LINKS;
        }
    }

    /** A directory with spaces needs quotes, so it cannot contain one. */
    private static final Pattern DIRECTORY = Pattern.compile("/([^ ,\\p{Cntrl}]*|[^\",\\p{Cntrl}]*)");

    private static final Pattern SPACE = Pattern.compile("\\h");

    /** Finds the signs that a directory is meant as a pattern, or has a separator or a quote by mistake. */
    private static final Pattern MISTYPED_DIRECTORY = Pattern.compile(
            "\\*|;\\h*($|/|[a-z-]+:|(store-read|store-write|member|operate)\\b)|/[\"'][^/]*[\"'](/|$)|^[^\"']*[\"']$");

    /** Allows a node to take part in the network. */
    public static final Permission MEMBER = new Permission(Kind.MEMBER, "");

    /** Checks the object. */
    public Permission {
        final String defect = defect(kind, object);
        if (defect != null) {
            throw new IllegalArgumentException(kind.text(object) + ": " + defect);
        }
    }

    private static String defect(final Kind kind, final String object) {
        return switch (kind) {
            case SEND, DELETE, OWNERS, HARD_LINKS -> directoryDefect(kind, object);
            case READ, PROMOTE -> PermittedStream.defect(object);
            case PUBLISH, SUBSCRIBE ->
                isStreamId(object)
                        ? null
                        : "must be " + kind.text + ": and a stream id, for example " + kind.text("10");
            case STORE_READ, STORE_WRITE, MEMBER, OPERATE -> object.isEmpty() ? null : "must be " + kind.text;
        };
    }

    private static String directoryDefect(final Kind kind, final String directory) {
        if (!DIRECTORY.matcher(directory).matches()) {
            return "must be " + kind.text
                    + ": and an absolute path without commas, and not with both spaces and quotes";
        }
        return MISTYPED_DIRECTORY.matcher(directory).find()
                ? "a star, semicolon or quote would be part of the directory's name. Name one directory, which covers all"
                        + " below it, and separate permissions with commas"
                : null;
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
                final String object = colon < 0 ? "" : text.substring(colon + 1);
                return new Permission(kind, kind.hasDirectory() ? directory(object) : object);
            }
        }
        throw new IllegalArgumentException(
                text
                        + ": must be send:DIR, read:STREAM, store-read, store-write, member or operate, separated by commas."
                        + " A failover needs promote:STREAM. An encrypted stream needs publish:ID or subscribe:ID. Options of send need delete:DIR, owners:DIR or hard-links:DIR");
    }

    /** Without quotes, a space before the name of a permission can be a missing comma. */
    private static String directory(final String text) {
        final String directory = unquoted(text);
        if (!directory.equals(text) || !text.contains(" ")) {
            return directory;
        }
        for (final Kind kind : Kind.values()) {
            if ((text + " ").contains(" " + kind.text + (kind.hasObject() ? ":" : " "))) {
                throw new IllegalArgumentException(
                        text + ": separate permissions with commas, or put the directory in double quotes");
            }
        }
        return directory;
    }

    static String unquoted(final String text) {
        return text.matches("\"[^\"]*\"|'[^']*'") ? text.substring(1, text.length() - 1) : text;
    }

    /** Returns whether this permission allows a request. */
    boolean covers(final Kind requestKind, final String requestObject) {
        return kind == requestKind
                && (kind.hasDirectory()
                        ? Path.of(requestObject)
                                .normalize()
                                .startsWith(Path.of(object).normalize())
                        : object.equals(requestObject) || (kind.hasStream() && object.equals(PermittedStream.ALL)));
    }

    @Override
    public String toString() {
        return kind.text(object);
    }
}
