package io.venation.host.internal.request;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.venation.cam.internal.StoreCommand;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.host.internal.DeliveryProof;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.KeySigner;
import io.venation.internal.codec.node.CreateLedgerEncoder;
import io.venation.internal.codec.node.GetStatusEncoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.internal.codec.node.RemoveEncoder;
import io.venation.internal.codec.node.TellEncoder;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passes random and changed bytes to the decoders of requests and proofs. {@code OverlayCodecTest} does this for the protocol. */
final class HostileRequestsTest {
    private static final int COUNT = Integer.getInteger("venation.overlay.mutated", 10_000);
    private static final long ALLOCATION_LIMIT = 4 << 20;
    /** The JVM allocates memory when it runs a line for the first time. */
    private static final int WARM_UP_COUNT = 1_000;

    private static final int TEMPLATE_LIMIT = 50;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final SplittableRandom random = new SplittableRandom(15);
    private VenationNode node;
    private KeyDirectory keys;

    @BeforeEach
    void launch(@TempDir final Path folder) throws IOException {
        keys = new KeyDirectory(NodeDirectory.keysIn(folder), new char[0]);
        node = VenationNode.launch(new NodeContext(new NodeDirectory(folder, keys))
                .listen("127.0.0.1:0")
                .onError(error -> {}));
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void assertLittleMemory(final int index, final long earlierBytes) {
        final long bytes = threads.getCurrentThreadAllocatedBytes() - earlierBytes;
        assertTrue(index < WARM_UP_COUNT || bytes < ALLOCATION_LIMIT, () -> "input " + index + ": " + bytes + " bytes");
    }

    /** Most bytes are zeros or small, so that many lengths are valid. */
    private UnsafeBuffer request() {
        final byte[] bytes = new byte[MessageHeaderEncoder.ENCODED_LENGTH + random.nextInt(100)];
        for (int i = random.nextInt(8); i > 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 40 : 256);
        }
        final UnsafeBuffer message = new UnsafeBuffer(bytes);
        new MessageHeaderEncoder()
                .wrap(message, 0)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .templateId(random.nextInt(TEMPLATE_LIMIT))
                .blockLength(random.nextInt(Math.min(40, bytes.length - MessageHeaderEncoder.ENCODED_LENGTH + 1)));
        return message;
    }

    /** The own key of a node may make all requests. The test does not carry them out. */
    @Test
    @Tag("nightly")
    void shouldDecodeOrRefuseEachRequest() throws IOException {
        final List<TrustedNode> senders = List.of(
                TrustedNode.unnamed(node.id(), List.of(), ""),
                TrustedNode.unnamed(NodeId.of(node.network()), List.of(), ""));
        int refusedCount = 0;
        for (int i = 0; i < COUNT; i++) {
            final UnsafeBuffer message = request();
            final long earlierBytes = threads.getCurrentThreadAllocatedBytes();
            try {
                NodeParts.decode(node, senders.get(i % 2), answer -> {}, message, message.capacity());
            } catch (final IOException e) {
                refusedCount++;
            }
            assertLittleMemory(i, earlierBytes);
        }
        assertTrue(refusedCount > 0 && refusedCount < COUNT / 2, "refusedCount=" + refusedCount);
        assertEquals(1, keys.trusted().nodes().size(), "a stranger has joined");
    }

    @Test
    @Tag("nightly")
    void shouldRefuseEachChangedProof() throws Exception {
        final byte[] data = {1, 2, 3};
        final Certificate certificate = node.broadcast(data, 10_000).get().certificate();
        final byte[] proof = new DeliveryProof(certificate, data).toBytes();
        for (int i = 0; i < COUNT; i++) {
            final byte[] changed =
                    Arrays.copyOf(proof, random.nextBoolean() ? proof.length : 1 + random.nextInt(2 * proof.length));
            for (int j = random.nextInt(4); j > 0; j--) {
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            }
            final long earlierBytes = threads.getCurrentThreadAllocatedBytes();
            try {
                DeliveryProof.check(changed);
                assertArrayEquals(proof, changed, "input " + i);
            } catch (final IllegalArgumentException e) {
                assertTrue(!Arrays.equals(proof, changed), "input " + i);
            }
            assertLittleMemory(i, earlierBytes);
        }
    }

    /** Returns the answers that the node sends at once. The test does not carry out the request. */
    private String answers(final NodeId from, final byte... request) throws IOException {
        final StringBuilder text = new StringBuilder();
        NodeParts.decode(
                node,
                TrustedNode.unnamed(from, List.of(), ""),
                answer -> text.append(new String(answer, StandardCharsets.ISO_8859_1)),
                new UnsafeBuffer(request),
                request.length);
        return text.toString();
    }

    /** A user that does not read its answers could fill the memory. */
    @Test
    void shouldLimitTheRequestsThatWait() throws IOException {
        final byte[] members = node.id().digest().toBytes();
        final List<byte[]> requests = List.of(
                RequestCodec.encode((buffer, header) -> new CreateLedgerEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putNodes(members, 0, members.length)
                        .putName(new byte[] {'a'}, 0, 1)),
                RequestCodec.encode((buffer, header) -> new GetStatusEncoder().wrapAndApplyHeader(buffer, 0, header)),
                RequestCodec.encode((buffer, header) ->
                        new TellEncoder().wrapAndApplyHeader(buffer, 0, header).putData(members, 0, 1)),
                RequestCodec.encode((buffer, header) -> new RemoveEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putNode(members, 0, members.length)));
        for (int i = 0; i < Requests.WAITING_LIMIT; i++) {
            assertEquals("", answers(node.id(), requests.get(i % requests.size())));
        }
        assertTrue(answers(node.id(), requests.getFirst()).contains("too many requests"));
        for (int i = 0; i < Requests.URGENT_LIMIT; i++) {
            assertEquals("", answers(node.id(), requests.get(i % 2 == 0 ? 1 : 3)));
        }
        for (final byte[] request : requests) {
            assertTrue(answers(node.id(), request).contains("too many requests"));
        }
    }

    @Test
    void shouldLetAUserSignNamesOnlyWithItsOwnKey(@TempDir final Path folder) throws IOException {
        final NodeKey user = new KeyDirectory(folder.resolve("user"), new char[0]).key();
        final Digest any = node.network();
        final Statement statement = new Statement(any, 1, Statement.Kind.MEMBER, any, any);
        for (final NodeKey signer : List.of(user, keys.key())) {
            final byte[] command = StoreCommand.assign(any, 0, "site", any, KeySigner.sign(signer, statement))
                    .toBytes();
            assertEquals(signer == user, StoreCommand.isOfWriter(user.id().digest(), command));
        }
    }
}
