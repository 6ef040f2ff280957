package io.venation.host.internal.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.host.Invitation;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.internal.codec.node.AdmittedEncoder;
import io.venation.internal.codec.node.GetWorkDecoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.ProveDecoder;
import io.venation.internal.codec.node.WorkEncoder;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Visits a hostile node. */
@Timeout(60)
final class VisitorTest {
    private static final int ZERO_BITS = 4;

    @TempDir
    private Path folder;

    private final BlockingQueue<Long> nonces = new LinkedBlockingQueue<>();

    /** Asks for the work of a day that no calendar has. */
    private final class HostileNode implements ConnectionHandler {
        private MessageOutput output;

        @Override
        public KeyNumbers onConnect(final ConnectionKeys keys) {
            return KeyNumbers.NO_DATAGRAMS;
        }

        @Override
        public void onReady(final ConnectionKeys keys, final KeyNumbers numbers) {
            // sends no datagrams
        }

        @Override
        public void onOpen(final MessageOutput opened) {
            output = opened;
        }

        @Override
        public void onMessage(final DirectBuffer message, final int length) {
            final MessageHeaderDecoder request = new MessageHeaderDecoder().wrap(message, 0);
            if (request.templateId() == GetWorkDecoder.TEMPLATE_ID) {
                final byte[] digest = new byte[ReceiptLayout.DIGEST_LENGTH];
                AnswerSender.send(
                        output,
                        (buffer, header) -> new WorkEncoder()
                                .wrapAndApplyHeader(buffer, 0, header)
                                .putNetwork(digest, 0, digest.length)
                                .putBeacon(digest, 0, digest.length)
                                .day(Long.MAX_VALUE));
            } else if (request.templateId() == ProveDecoder.TEMPLATE_ID) {
                nonces.add(new ProveDecoder()
                        .wrapAndApplyHeader(message, 0, request)
                        .nonce());
                AnswerSender.send(
                        output, (buffer, header) -> new AdmittedEncoder().wrapAndApplyHeader(buffer, 0, header));
            }
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            // the guest connects again
        }
    }

    @Test
    @Tag("nightly")
    void shouldWorkOnceWithAFullDiskAndInvalidAnswers() throws Exception {
        final KeyDirectory hostile = new KeyDirectory(folder.resolve("hostile"), new char[0]);
        final Path path = folder.resolve("guest");
        final KeyDirectory keys = new KeyDirectory(NodeFiles.keysIn(path), new char[0]);
        final NodeId self = keys.key().id();
        final NodeId other = hostile.key().id();
        keys.changeTrusted(trusted -> trusted.with(TrustedNode.unnamed(other, List.of(), "")));
        hostile.changeTrusted(trusted -> trusted.with(TrustedNode.unnamed(self, List.of(), "")));
        Files.createDirectories(path.resolve("proof.new/full")); // so the node cannot write the file
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        try (SecureListener listener = SecureListener.open(
                new InetSocketAddress("127.0.0.1", 0), hostile, node -> new HostileNode(), SystemNanoClock.INSTANCE)) {
            final Invitation entry = Invitation.parse("127.0.0.1:" + listener.port() + "/" + other);
            try (Visitor visitor =
                    new Visitor(entry, new NodeFiles(path, keys), self.digest(), ZERO_BITS, () -> {}, errors::add)) {
                assertEquals(nonces.take(), nonces.take());
                assertEquals(
                        1, errors.stream().filter(IOException.class::isInstance).count(), visitor.status());
            }
        }
    }
}
