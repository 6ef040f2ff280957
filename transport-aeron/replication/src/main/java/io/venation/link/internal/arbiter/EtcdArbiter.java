package io.venation.link.internal.arbiter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.link.Failover;
import io.venation.link.internal.CredentialWatch;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps the value in one key of etcd. Each request goes to all members at once, and the first answer counts, so a member that hangs delays
 * nothing. That is safe because etcd orders the requests of all members, and no two values are equal: only one of the copies of a write finds
 * the expected value, and the others return the value that it has written, or a later one. Any thread.
 */
public final class EtcdArbiter implements Arbiter {
    @FunctionalInterface
    private interface Call {
        byte[] run(EtcdMember member) throws IOException;
    }

    private final String key;
    private final EtcdCredentials credentials;
    private final List<EtcdMember> members = new ArrayList<>();
    private final ExecutorService calls = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("venation-arbiter").factory());

    /** One write has succeeded twice. Separate servers with default settings have the same ids, so only this can reveal them. */
    private volatile boolean isSplit;

    private volatile long cluster;

    /** Reads the files of the settings. */
    public EtcdArbiter(final Failover settings) throws IOException {
        key = base64(settings.arbiter().getPath().getBytes(UTF_8));
        credentials = new EtcdCredentials(settings);
        settings.members().forEach(url -> members.add(new EtcdMember(url, credentials)));
    }

    /** Lets a watch read the files again, and warn of the certificates of both ends. */
    public void addTo(final CredentialWatch watch) {
        credentials.addTo(watch);
        members.forEach(member -> watch.add((now, _) -> member.warnings(now)));
    }

    private static String base64(final byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public CompletableFuture<byte[]> read() {
        return start(member -> valueOf(call(member, "kv/range", Map.of("key", key))));
    }

    @Override
    public CompletableFuture<byte[]> compareAndSet(final byte[] expected, final byte[] next) {
        final AtomicBoolean hasSucceeded = new AtomicBoolean();
        return start(member -> {
            final Map<String, Object> comparison = expected.length == 0
                    ? Map.of("key", key, "result", "EQUAL", "target", "CREATE", "create_revision", "0")
                    : Map.of("key", key, "result", "EQUAL", "target", "VALUE", "value", base64(expected));
            final Map<?, ?> answer = call(
                    member,
                    "kv/txn",
                    Map.of(
                            "compare", List.of(comparison),
                            "success", List.of(Map.of("request_put", Map.of("key", key, "value", base64(next)))),
                            "failure", List.of(Map.of("request_range", Map.of("key", key)))));
            if (Boolean.TRUE.equals(answer.get("succeeded"))) { // the gateway omits false
                if (hasSucceeded.getAndSet(true)) {
                    isSplit = true;
                }
                return next;
            }
            if (first(answer.get("responses")).get("response_range") instanceof final Map<?, ?> range) {
                return valueOf(range);
            }
            throw EtcdMember.notEtcd();
        });
    }

    @Override
    public long cluster() {
        return cluster;
    }

    /** Removes the key. */
    public CompletableFuture<?> delete() {
        return start(member -> valueOf(call(member, "kv/deleterange", Map.of("key", key))));
    }

    private static Map<?, ?> first(final Object list) {
        return list instanceof final List<?> all && !all.isEmpty() && all.getFirst() instanceof final Map<?, ?> first
                ? first
                : Map.of();
    }

    private static byte[] valueOf(final Map<?, ?> range) {
        return Base64.getDecoder()
                .decode(Objects.toString(first(range.get("kvs")).get("value"), ""));
    }

    /** The result fails when each member has. */
    private CompletableFuture<byte[]> start(final Call call) {
        final CompletableFuture<byte[]> result = new CompletableFuture<>();
        final Map<EtcdMember, String> failures = new ConcurrentHashMap<>();
        for (final EtcdMember member : members) {
            calls.execute(() -> {
                try {
                    result.complete(call.run(member));
                } catch (final IOException | RuntimeException e) {
                    failures.put(member, RecordClient.describe(e));
                    if (failures.size() == members.size()) {
                        result.completeExceptionally(new IOException(describe(failures), e));
                    }
                }
            });
        }
        return result;
    }

    private String describe(final Map<EtcdMember, String> failures) {
        return Set.copyOf(failures.values()).size() == 1
                ? failures.get(members.getFirst())
                : members.stream()
                        .map(member -> member + ": " + failures.get(member))
                        .collect(Collectors.joining("; "));
    }

    /** Separate servers could record two originals, so no answer counts then. */
    private Map<?, ?> call(final EtcdMember member, final String path, final Map<String, Object> body)
            throws IOException {
        final Map<?, ?> answer = member.call(path, body);
        if (isSplit
                || members.stream()
                                .flatMap(each -> each.cluster().stream())
                                .distinct()
                                .count()
                        > 1) {
            throw new IOException("its URLs are not members of one etcd. Correct --arbiter, and restart the site");
        }
        cluster = member.cluster()
                .map(id -> new BigInteger(id.toString()).longValue())
                .orElse(0L);
        return answer;
    }

    @Override
    public void close() {
        calls.shutdownNow();
    }
}
