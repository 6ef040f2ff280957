package io.venation.cli.internal.http;

import com.sun.net.httpserver.Headers;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The result of the conditions of a GET or HEAD request (RFC 9110, section 13.2.2). No content has a date of modification, so
 * {@code If-Modified-Since} and {@code If-Unmodified-Since} do not apply.
 */
enum Preconditions {
    /** The client gets the content. */
    MET,
    /** The client has this version: status 304. */
    NOT_MODIFIED,
    /** The client requires another version: status 412. */
    FAILED;

    private static final Pattern TAG = Pattern.compile("(?:W/)?\"[^\"]*\"");

    /**
     * Evaluates {@code If-Match} and {@code If-None-Match} for existing content.
     *
     * @param tag strong entity tag of the content, with its quotes.
     */
    static Preconditions of(final Headers request, final String tag) {
        final List<String> required = request.get("If-Match");
        if (required != null && !containsAny(required, List.of(tag))) {
            return FAILED;
        }
        final List<String> known = request.get("If-None-Match");
        return known != null && containsAny(known, List.of(tag, "W/" + tag)) ? NOT_MODIFIED : MET;
    }

    /** Evaluates {@code If-Range}. If the result is false, the client gets the whole content. */
    static boolean allowsRange(final Headers request, final String tag) {
        return request.getOrDefault("If-Range", List.of()).stream().allMatch(tag::equals);
    }

    private static boolean containsAny(final List<String> lines, final List<String> tags) {
        final String list = String.join(",", lines);
        return list.equals("*") || TAG.matcher(list).results().anyMatch(found -> tags.contains(found.group()));
    }
}
