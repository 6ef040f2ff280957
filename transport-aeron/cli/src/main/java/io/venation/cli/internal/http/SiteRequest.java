package io.venation.cli.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.file.internal.RawPath;
import io.venation.graph.RootKind;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.ObjectReader;
import io.venation.receipt.Digest;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Answers a request for a file or directory of a site.
 *
 * <p>Each answer has the length of its content. If a frame is missing, the client gets an error, or fewer bytes than
 * announced.
 *
 * <p>One thread, that of the reader.
 */
final class SiteRequest {
    private static final int OK = 200;
    private static final int PARTIAL_CONTENT = 206;
    private static final int NOT_MODIFIED = 304;
    private static final int NOT_FOUND = 404;
    private static final int NOT_ALLOWED = 405;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int BAD_GATEWAY = 502;

    private static final ByteName INDEX = ByteName.of("index.html");
    private static final String UNCHANGING = "max-age=31536000, immutable";
    /** The client asks each time whether its copy is the latest. */
    private static final String CHANGING = "no-cache";

    private final HttpExchange exchange;
    private final Headers headers;
    private final PublishedObject site;
    private final SiteReader reader;
    private final String path;
    private final List<ByteName> names;
    private final List<String> query;

    SiteRequest(final HttpExchange exchange, final PublishedObject site, final SiteReader reader) {
        this.exchange = exchange;
        this.site = site;
        this.reader = reader;
        headers = exchange.getResponseHeaders();
        path = exchange.getRequestURI().getRawPath().substring(site.base().length());
        names = SitePath.parse(path);
        final String parameters = exchange.getRequestURI().getRawQuery();
        query = parameters == null ? List.of() : Arrays.asList(parameters.split("&"));
    }

    /**
     * Sends the headers.
     *
     * @param length bytes of the content.
     * @return whether the caller must send the content.
     */
    static boolean start(final HttpExchange exchange, final int status, final long length) throws IOException {
        final boolean isHead = exchange.getRequestMethod().equals("HEAD");
        if (isHead) {
            exchange.getResponseHeaders().set("Content-Length", Long.toString(length));
        }
        final boolean hasContent = !isHead && length > 0;
        exchange.sendResponseHeaders(status, hasContent ? length : -1);
        return hasContent;
    }

    /** Sends the status, the headers and a short content. The caller closes the exchange. */
    static void send(final HttpExchange exchange, final int status, final byte[] content) throws IOException {
        if (start(exchange, status, content.length)) {
            exchange.getResponseBody().write(content);
            // The JDK's server ignores a write that fails in close, and then never releases the connection.
            exchange.getResponseBody().flush();
        }
    }

    /**
     * Answers the request.
     *
     * @throws ShortAnswer if the answer is an error or a redirection, which the caller must send.
     */
    void answer() throws IOException {
        if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
            headers.set("Allow", "GET, HEAD");
            throw new ShortAnswer(NOT_ALLOWED, "this site only answers GET and HEAD");
        }
        for (final ByteName name : names) {
            if (!name.isFileName()) { // also an empty name, with which a redirection could lead to another host
                throw notFound(name);
            }
        }
        StoredPath.Target target = object();
        for (int i = 0; i < names.size(); i++) {
            target = child(target, i);
        }
        if (target.kind() != RootKind.DIRECTORY && path.endsWith("/") && !names.isEmpty()) {
            throw notFound(names.getLast());
        }
        switch (target.kind()) {
            case DIRECTORY -> sendDirectory(target);
            case FILE ->
                sendFile(
                        target.root(),
                        names.isEmpty() ? "" : RawPath.printable(names.getLast().bytes()));
            case TREE, FRAME -> throw new ShortAnswer(NOT_FOUND, "this object is neither a file nor a directory");
        }
    }

    private StoredPath.Target object() {
        try {
            return reader.object(site.root());
        } catch (final CommandFailure e) {
            throw new ShortAnswer(site.isFixed() ? NOT_FOUND : BAD_GATEWAY, e.getMessage());
        }
    }

    /** Finds the object with a name of the path. */
    private StoredPath.Target child(final StoredPath.Target parent, final int index) {
        final ByteName name = names.get(index);
        final boolean isDirectory = parent.kind() == RootKind.DIRECTORY;
        return switch (isDirectory ? reader.directory(parent.root()).find(name) : null) {
            case null -> throw notFound(name);
            case final DirectoryEntry.File file -> new StoredPath.Target(RootKind.FILE, file.root());
            case final DirectoryEntry.Directory inner -> new StoredPath.Target(RootKind.DIRECTORY, inner.root());
            case final DirectoryEntry.Tree tree -> new StoredPath.Target(RootKind.TREE, tree.root());
            case final DirectoryEntry.Link link -> throw follow(link, index);
        };
    }

    private static ShortAnswer notFound(final ByteName name) {
        return new ShortAnswer(NOT_FOUND, RawPath.printable(name.bytes()) + ": no such file or directory");
    }

    /** Returns a redirection to the target of a link. So the browser notices if links form a circle. */
    private ShortAnswer follow(final DirectoryEntry.Link link, final int index) {
        final List<ByteName> target = SitePath.follow(names.subList(0, index), link.text());
        if (target == null) {
            return new ShortAnswer(
                    NOT_FOUND,
                    RawPath.printable(link.name().bytes()) + ": is a link to "
                            + RawPath.printable(link.text().bytes()) + ", which is not in this site");
        }
        target.addAll(names.subList(index + 1, names.size()));
        return redirect(target, "");
    }

    private ShortAnswer redirect(final List<ByteName> target, final String end) {
        final String parameters = exchange.getRequestURI().getRawQuery();
        return ShortAnswer.redirect(site.base() + "/"
                + target.stream().map(SitePath::encode).collect(Collectors.joining("/")) + end
                + (parameters == null ? "" : "?" + parameters));
    }

    private void sendDirectory(final StoredPath.Target directory) throws IOException {
        if (!path.endsWith("/")) {
            throw redirect(names, names.isEmpty() ? "" : "/"); // relative links need the slash
        }
        headers.set("Vary", "Accept");
        final String accept = exchange.getRequestHeaders().getFirst("Accept");
        final boolean isJson = query.contains("json") || accept != null && accept.contains("application/json");
        final boolean isSource = query.contains("source");
        if (!isJson && !isSource && hasIndex(directory.root())) {
            names.add(INDEX);
            sendFile(child(directory, names.size() - 1).root(), INDEX.toString());
            return;
        }
        final DirectoryListing listing = new DirectoryListing(reader.directory(directory.root()), directory.root());
        final String address = "http://" + Gateway.label(site.root()) + ".localhost"
                + RequestHost.of(exchange).portSuffix() + "/";
        final Consumer<PrintWriter> writing =
                isJson ? listing::writeJson : out -> listing.writeHtml(site, address, names, isSource, out);
        final CRC32C checksum = new CRC32C(); // tells the forms of the same directory apart
        final DataOutputStream counter =
                new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
        write(writing, counter);
        final String tag = "\"" + directory.root() + "-" + Long.toHexString(checksum.getValue()) + "\"";
        final boolean isKnown = isKnown(tag);
        headers.set("ETag", tag);
        headers.set("Content-Type", isJson ? "application/json" : "text/html; charset=utf-8");
        headers.set("Cache-Control", CHANGING); // other versions of this program list differently
        headers.add("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
        if (isKnown) {
            exchange.sendResponseHeaders(NOT_MODIFIED, -1);
        } else if (start(exchange, OK, counter.size())) {
            write(writing, exchange.getResponseBody());
        }
    }

    private boolean hasIndex(final Digest directory) {
        final DirectoryEntry entry = reader.directory(directory).find(INDEX);
        return entry instanceof DirectoryEntry.File || entry instanceof DirectoryEntry.Link;
    }

    private static void write(final Consumer<PrintWriter> writing, final OutputStream output) throws IOException {
        final PrintWriter out = new PrintWriter(output, false, UTF_8);
        writing.accept(out);
        if (out.checkError()) {
            throw new IOException("the client has closed the connection");
        }
    }

    private void sendFile(final Digest root, final String name) throws IOException {
        final String tag = "\"" + root + "\"";
        final Headers request = exchange.getRequestHeaders();
        if (isKnown(tag)) {
            setCaching(tag);
            exchange.sendResponseHeaders(NOT_MODIFIED, -1);
            return;
        }
        final ObjectReader file = reader.file(root);
        final boolean canBePart = exchange.getRequestMethod().equals("GET") && Preconditions.allowsRange(request, tag);
        final ByteRange part = canBePart ? ByteRange.parse(request.getFirst("Range"), file.length()) : null;
        if (part != null && part.end() <= part.start()) {
            headers.set("Content-Range", "bytes */" + file.length());
            throw new ShortAnswer(RANGE_NOT_SATISFIABLE, "the file has " + file.length() + " bytes");
        }
        final ByteRange range = part == null ? new ByteRange(0, file.length()) : part;
        final ByteBuffer block = reader.block();
        long position = range.start();
        // If these frames are missing, there are no headers yet, and the client gets an error.
        read(file, position, range.end(), block);
        setCaching(tag);
        headers.set("Accept-Ranges", "bytes");
        headers.set("Content-Type", contentType(name));
        if (part != null) {
            headers.set("Content-Range", "bytes " + part.start() + "-" + (part.end() - 1) + "/" + file.length());
        }
        if (start(exchange, part == null ? OK : PARTIAL_CONTENT, range.end() - range.start())) {
            final byte[] bytes = new byte[block.remaining()];
            while (block.hasRemaining()) {
                final int count = block.remaining();
                block.get(bytes, 0, count);
                exchange.getResponseBody().write(bytes, 0, count);
                position += count;
                read(file, position, range.end(), block);
            }
            exchange.getResponseBody().flush(); // for the same reason as in send
        }
    }

    private void setCaching(final String tag) {
        headers.set("ETag", tag);
        headers.set("Cache-Control", site.isFixed() ? UNCHANGING : CHANGING);
    }

    /**
     * Returns whether the client has a copy of this version.
     *
     * @throws ShortAnswer if the client requires another version.
     */
    private boolean isKnown(final String tag) {
        return switch (Preconditions.of(exchange.getRequestHeaders(), tag)) {
            case MET -> false;
            case NOT_MODIFIED -> true;
            case FAILED ->
                throw new ShortAnswer(PRECONDITION_FAILED, "the content has changed. Download it again from its start");
        };
    }

    /** Returns the media type for the extension of a name. The content never decides whether a browser runs a file. */
    private static String contentType(final String name) {
        // The JDK would cut the name at # or ?. It lacks mjs, and browsers refuse a module that has another type.
        final String extension = name.matches("(?s).*\\.\\w+") ? name.substring(name.lastIndexOf('.')) : "";
        final String type = Objects.requireNonNullElse(
                URLConnection.guessContentTypeFromName(extension.equalsIgnoreCase(".mjs") ? ".js" : extension),
                "application/octet-stream");
        return type.startsWith("text/") ? type + "; charset=utf-8" : type;
    }

    /** Reads the next bytes into a block: as many as fit, but none from {@code end} on. */
    private static void read(final ObjectReader file, final long position, final long end, final ByteBuffer block) {
        block.clear().limit((int) Math.min(block.capacity(), end - position));
        file.read(position, block);
        block.flip();
    }
}
