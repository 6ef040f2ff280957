package io.venation.cli.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.venation.object.ByteName;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;

/** Converts between URLs and the names of files, which can be any bytes. */
final class SitePath {
    private SitePath() {}

    /**
     * Parses the path of a URL.
     *
     * @param path as the client sent it. It is empty or starts with a slash.
     * @return its names. An encoded slash stays in its name, so no file has this name.
     */
    static List<ByteName> parse(final String path) {
        final List<ByteName> names = new ArrayList<>();
        final String[] parts = path.split("/", -1);
        for (int i = 1; i < parts.length; i++) {
            if (i < parts.length - 1 || !parts[i].isEmpty()) {
                names.add(ByteName.of(URLDecoder.decode(parts[i].replace("+", "%2B"), ISO_8859_1)
                        .getBytes(ISO_8859_1)));
            }
        }
        return names;
    }

    /** Encodes a name for a URL. */
    static String encode(final ByteName name) {
        return URLEncoder.encode(new String(name.bytes(), ISO_8859_1), ISO_8859_1)
                .replace("+", "%20");
    }

    /**
     * Follows a symbolic link.
     *
     * @param directory the names of the directory of the link.
     * @param text      of the link.
     * @return the names to which the link leads, or null if it leads out of the site.
     */
    static List<ByteName> follow(final List<ByteName> directory, final ByteName text) {
        final List<ByteName> names = new ArrayList<>(directory);
        final String target = new String(text.bytes(), ISO_8859_1);
        if (target.startsWith("/")) {
            return null;
        }
        for (final String part : target.split("/")) {
            if (part.equals("..")) {
                if (names.isEmpty()) {
                    return null;
                }
                names.removeLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                names.add(ByteName.of(part.getBytes(ISO_8859_1)));
            }
        }
        return names;
    }
}
