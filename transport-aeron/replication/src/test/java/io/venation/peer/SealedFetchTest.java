package io.venation.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.hashing.R96Rule;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.Receipt;
import io.venation.replica.FetchListener;
import io.venation.replica.FetchResult;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.transfer.TestLink;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks when a fetch relies on the seals that its client has verified, and when it must hash the frames itself. */
@Timeout(120)
@SmallProfile
final class SealedFetchTest {
    private static final Suite OTHER_RULE = new Suite(
            Arrays.stream(R96Rule.values())
                    .filter(rule -> rule != Suite.DEFAULT.rule())
                    .findFirst()
                    .orElseThrow(),
            Suite.DEFAULT.digestAlgorithm());

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private final FrameKernels kernels = Kernels.select();
    /** Frames for which the fetch or its target has computed a digest, or an R96 digest. The client has other kernels. */
    private long digestCount;

    private long r96Count;

    private FrameKernels countingKernels() {
        return (FrameKernels) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FrameKernels.class}, (_, method, arguments) -> {
                    digestCount += method.getName().equals("digests") ? (int) arguments[3] : 0;
                    r96Count += method.getName().equals("r96Histograms") ? (int) arguments[3] : 0;
                    return method.invoke(kernels, arguments);
                });
    }

    private MappedFrameStore open(final String name, final Suite suite) throws IOException {
        return MappedFrameStore.open(
                folder.resolve(name),
                countingKernels(),
                StoreOptions.DEFAULT.withSegmentSlots(64).withSuite(suite),
                StoreListener.NONE);
    }

    private Digest fill(final Suite suite) throws IOException {
        final byte[] bytes = new byte[500_000];
        new SplittableRandom(1).nextBytes(bytes);
        try (MappedFrameStore store = open("source", suite)) {
            final ObjectWriter file = new ObjectWriter(store);
            file.write(bytes, 0, bytes.length);
            return file.finish();
        }
    }

    private FetchResult fetch(final MappedFrameStore target, final FrameSource source, final Digest root) {
        digestCount = 0;
        r96Count = 0;
        return new ReplicaFetch(target, countingKernels(), DigestAlgorithm.BLAKE3, List.of(source), FetchListener.NONE)
                .fetch(root);
    }

    private static List<Receipt> receipts(final MappedFrameStore store) {
        final List<Receipt> receipts = new ArrayList<>();
        store.forEach((_, receipt, _) -> receipts.add(Receipt.read(new ReceiptFlyweight().wrap(receipt))));
        return receipts;
    }

    /** Fetches from a served store, and compares the receipts with those of a fetch that hashes all frames. Returns the number of frames. */
    private long fetchAndCompare(final TestLink.Channel channel, final Suite sourceSuite) throws IOException {
        final Digest root = fill(sourceSuite);
        final List<Receipt> expected;
        try (MappedFrameStore source = open("source", sourceSuite);
                MappedFrameStore local = open("local", Suite.DEFAULT)) {
            fetch(local, source, root);
            expected = receipts(local);
        }
        try (TestServe serve = new TestServe(channel, folder.resolve("source"), 1);
                StoreClient peer = serve.peer();
                MappedFrameStore target = open("target", Suite.DEFAULT)) {
            final FetchResult result = fetch(target, peer, root);
            assertTrue(result.isComplete() && result.fetched() > 32, result::toString);
            assertEquals(expected, receipts(target));
            return result.fetched();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IPC", "UDP_1440"})
    void shouldHashOnlyTheRootAgain(final TestLink.Channel channel) throws IOException {
        fetchAndCompare(channel, Suite.DEFAULT);
        assertTrue(digestCount <= 1, "digestCount=" + digestCount);
        assertEquals(0, r96Count);
    }

    @Test
    void shouldComputeR96IfTheSourceHasAnotherRule() throws IOException {
        final long frameCount = fetchAndCompare(TestLink.Channel.UDP_1440, OTHER_RULE);
        assertTrue(digestCount <= 1, "digestCount=" + digestCount);
        assertEquals(frameCount, r96Count);
    }

    @Test
    void shouldRejectAFrameThatHasTheRequestedDigestUnderAnotherHash() throws IOException {
        final Digest root = fill(new Suite(Suite.DEFAULT.rule(), DigestAlgorithm.SHA3_256));
        try (TestServe serve = new TestServe(TestLink.Channel.UDP_1440, folder.resolve("source"), 1);
                StoreClient peer = serve.peer();
                MappedFrameStore target = open("target", Suite.DEFAULT)) {
            assertEquals(1, fetch(target, peer, root).rejected());
            assertEquals(0, target.frameCount());
        }
    }
}
