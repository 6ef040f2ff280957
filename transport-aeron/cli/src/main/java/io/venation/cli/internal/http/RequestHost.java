package io.venation.cli.internal.http;

import com.sun.net.httpserver.HttpExchange;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host to which a client has addressed an HTTP request (RFC 9110, section 7.2).
 *
 * @param name       in lower case. An IPv6 address has brackets.
 * @param portSuffix {@code :PORT}, or empty. Behind a tunnel or a proxy, it is not the port of the server.
 */
record RequestHost(String name, String portSuffix) {
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[0-9a-f:.]+]|[-\\w.~%!$&'()*+,;=]+)(:\\d*|)");

    /** Returns the host of a request, or null if its header is missing, repeated or invalid. */
    static RequestHost of(final HttpExchange exchange) {
        final List<String> lines = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        if (lines.size() != 1) {
            return null;
        }
        final Matcher host = AUTHORITY.matcher(lines.getFirst().toLowerCase(Locale.ROOT));
        return host.matches() ? new RequestHost(host.group(1), host.group(2)) : null;
    }

    /** Returns whether the name means this machine, regardless of any name service. */
    boolean isLoopback() {
        return List.of("127.0.0.1", "[::1]", "localhost").contains(name);
    }

    /** Returns the part of the name before {@code .localhost}, or null if the name has another end. */
    String siteLabel() {
        return name.endsWith(".localhost") ? name.substring(0, name.lastIndexOf('.')) : null;
    }
}
