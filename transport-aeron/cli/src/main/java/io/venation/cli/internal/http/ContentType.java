package io.venation.cli.internal.http;

import java.net.URLConnection;
import java.util.Locale;

/** Determines the media types of files for browsers. */
final class ContentType {
    /** Bytes from the start of a file of unknown type that {@link #of} needs. */
    static final int SAMPLE_LENGTH = 8_000;

    private ContentType() {}

    /**
     * Determines the type from the name of a file.
     *
     * @return null if it is unknown.
     */
    static String of(final String name) {
        final int dot = name.lastIndexOf('.');
        final String extension = dot < 0 ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT);
        final String type = switch (extension) {
            case "avif" -> "image/avif";
            case "ico" -> "image/x-icon";
            case "map" -> "application/json";
            case "md", "sh" -> "text/plain"; // browsers would not show them
            case "mjs" -> "text/javascript";
            case "otf", "ttf", "woff", "woff2" -> "font/" + extension;
            case "vtt" -> "text/vtt";
            case "webmanifest" -> "application/manifest+json";
            case "xhtml" -> "application/xhtml+xml";
            default -> URLConnection.guessContentTypeFromName("." + extension);
        };
        return type != null && type.startsWith("text/") ? type + "; charset=utf-8" : type;
    }

    /** Determines the type from the first bytes of a file. Like Git, it takes a file without zero bytes for text. */
    static String of(final byte[] sample) {
        for (final byte b : sample) {
            if (b == 0) {
                return "application/octet-stream";
            }
        }
        return "text/plain; charset=utf-8";
    }
}
