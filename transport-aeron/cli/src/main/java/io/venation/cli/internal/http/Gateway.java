package io.venation.cli.internal.http;

import com.sun.net.httpserver.HttpExchange;
import io.venation.receipt.Digest;
import io.venation.snapshot.Snapshots;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.util.encoders.Base32;

/**
 * Serves stored directories and files to browsers on this machine. It changes no data.
 *
 * <pre>
 *   http://NAME.localhost:PORT/path     the object that is published under a name
 *   http://DIGEST.localhost:PORT/path   any object; its digest in base32, because a DNS label has at most 63 characters
 *   http://127.0.0.1:PORT/DIGEST/path   the same for programs that do not resolve *.localhost; 64 hexadecimal digits
 * </pre>
 *
 * <p>Browsers separate the pages of different hosts. So a page can read neither other sites nor the status of the node. For
 * pages under 127.0.0.1, the header {@code sandbox} has the same effect, and also disables scripts.
 *
 * <p>Any thread.
 */
public final class Gateway {
    /** Most requests at the same time. Slow downloads must leave some threads for the status and the metrics. */
    static final int REQUEST_LIMIT = PageServer.PAGE_THREADS / 2;

    private static final int NOT_FOUND = 404;
    private static final int BAD_GATEWAY = 502;
    private static final int UNAVAILABLE = 503;
    private static final int DIGEST_LENGTH = 32;

    private static final Pattern NAME = Pattern.compile("[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?");
    private static final Pattern DIGEST_LABEL = Pattern.compile("[a-z2-7]{52}");
    private static final String DIGEST_PADDING = "====";
    private static final Pattern DIGEST_PATH = Pattern.compile("(/([0-9a-f]{64}))(?:/.*)?");

    private final Function<String, Digest> names;
    private final String store;
    private final Function<Digest, byte[]> frames;
    private final Semaphore requests = new Semaphore(REQUEST_LIMIT);
    /**
     * Each reader has about 700 kB of native memory, which only a garbage collection frees. So readers do not belong to the threads of
     * the page, which end after a short pause.
     */
    private final Queue<SiteReader> idleReaders = new ConcurrentLinkedQueue<>();

    /**
     * Creates a gateway. Any thread may call the functions, several at the same time.
     *
     * @param names  returns the root that is published under a name, or null. The name is a DNS label in lower case. If it is
     *               also a digest in base32, the gateway serves the object with this digest instead.
     * @param frames returns the 12,288 bytes of a frame, or null if it is not available. The gateway verifies them.
     * @param store  what follows {@code --store} in commands that read and write the same objects.
     */
    public Gateway(final Function<String, Digest> names, final Function<Digest, byte[]> frames, final String store) {
        this.names = names;
        this.store = store;
        this.frames = frames;
    }

    /** Returns the DNS label of a digest: 52 characters of base32 (RFC 4648) in lower case. */
    public static String label(final Digest digest) {
        final byte[] bytes = new byte[DIGEST_LENGTH];
        digest.write(bytes, 0);
        return Base32.toBase32String(bytes).replace("=", "").toLowerCase(Locale.ROOT);
    }

    private static Digest digest(final String label) {
        if (!DIGEST_LABEL.matcher(label).matches()) {
            return null;
        }
        final Digest digest = Digest.read(Base32.decode(label.toUpperCase(Locale.ROOT) + DIGEST_PADDING), 0);
        return label(digest).equals(label) ? digest : null; // the last character has 4 unused bits
    }

    /** Answers a request to {@code LABEL.localhost}. */
    void answerHost(final HttpExchange exchange, final String label) throws IOException {
        exchange.getResponseHeaders().set("Cross-Origin-Resource-Policy", "same-origin");
        answer(exchange, reader -> {
            final Digest digest = digest(label);
            if (digest != null) {
                return new PublishedObject(Snapshots.shortened(digest), digest, "", true, store);
            }
            final Digest root = NAME.matcher(label).matches() ? names.apply(label) : null;
            if (root == null) {
                throw new ShortAnswer(NOT_FOUND, label + ": nothing is published under this name");
            }
            return new PublishedObject(label, reader.object(root).root(), "", false, store);
        });
    }

    /**
     * Answers a request to the host of the status page, if its path begins with a digest.
     *
     * @return false if it does not.
     */
    boolean answerPath(final HttpExchange exchange) throws IOException {
        final Matcher path = DIGEST_PATH.matcher(exchange.getRequestURI().getRawPath());
        if (!path.matches()) {
            return false;
        }
        final Digest root = Digest.parse(path.group(2));
        exchange.getResponseHeaders().set("Content-Security-Policy", "sandbox");
        answer(exchange, _ -> new PublishedObject(Snapshots.shortened(root), root, path.group(1), true, store));
        return true;
    }

    private void answer(final HttpExchange exchange, final Function<SiteReader, PublishedObject> site)
            throws IOException {
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        try (exchange) {
            try {
                read(exchange, site);
            } catch (final ShortAnswer e) {
                e.send(exchange);
            } catch (final RuntimeException e) {
                if (exchange.getResponseCode() >= 0) {
                    throw e; // the server ends the connection, so the client notices that the answer is incomplete
                }
                new ShortAnswer(BAD_GATEWAY, "This object cannot be read now: " + e.getMessage()).send(exchange);
            }
        }
    }

    private void read(final HttpExchange exchange, final Function<SiteReader, PublishedObject> site)
            throws IOException {
        if (!requests.tryAcquire()) {
            throw new ShortAnswer(
                    UNAVAILABLE, "This node is busy with " + REQUEST_LIMIT + " requests. Try again later");
        }
        try {
            final SiteReader reader = Objects.requireNonNullElseGet(idleReaders.poll(), () -> new SiteReader(frames));
            try {
                new SiteRequest(exchange, site.apply(reader), reader).answer();
            } finally {
                idleReaders.add(reader);
            }
        } finally {
            requests.release();
        }
    }
}
