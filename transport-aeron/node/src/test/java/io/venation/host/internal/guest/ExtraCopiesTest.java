package io.venation.host.internal.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.LatticeFrame;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.store.FrameAnswer;
import io.venation.internal.codec.node.FrameListEncoder;
import io.venation.internal.codec.node.ListFramesDecoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.ReadFramesDecoder;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class ExtraCopiesTest {
    @TempDir
    private Path folder;

    private static void receiveList(final ExtraCopies copies, final Digest frame) {
        final byte[] digests = DigestCodec.encode(List.of(frame));
        final byte[] message = RequestCodec.encode((buffer, header) ->
                new FrameListEncoder().wrapAndApplyHeader(buffer, 0, header).putDigests(digests, 0, digests.length));
        copies.onMessage(new UnsafeBuffer(message), message.length);
    }

    /** A hostile node could otherwise fill the disks of its guests. */
    @Test
    void shouldIgnoreAListThatItHasNotRequested() throws Exception {
        final List<Integer> sent = new CopyOnWriteArrayList<>();
        final byte[] bytes = new byte[LatticeFrame.LENGTH];
        final Digest frame = Digest.of(bytes);
        final KeyDirectory keys = new KeyDirectory(NodeFiles.keysIn(folder), new char[0]);
        try (ExtraCopies copies = new ExtraCopies(new NodeFiles(folder, keys), ExtraCopies.LIST_MS, error -> {})) {
            copies.onOpen(message -> sent.add(new MessageHeaderDecoder()
                    .wrap(new UnsafeBuffer(message), 0)
                    .templateId()));
            receiveList(copies, frame);
            receiveList(copies, new Digest(1, 2, 3, 4));
            FrameAnswer.send(
                    message -> copies.onMessage(new UnsafeBuffer(message), message.length),
                    List.of(new FrameAnswer(frame, bytes)));
        }
        assertEquals(List.of(ListFramesDecoder.TEMPLATE_ID, ReadFramesDecoder.TEMPLATE_ID), sent);
    }

    @Test
    @Timeout(60)
    void shouldTryAgainAfterAnErrorOfTheDisk() throws Exception {
        final BlockingQueue<Integer> sent = new LinkedBlockingQueue<>();
        final byte[] bytes = new byte[LatticeFrame.LENGTH];
        final Digest frame = Digest.of(bytes);
        final KeyDirectory keys = new KeyDirectory(NodeFiles.keysIn(folder), new char[0]);
        final NodeFiles directory = new NodeFiles(folder, keys);
        final Path obstacle = directory.copies().resolve("segment-00000000.new");
        final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
        try (ExtraCopies copies = new ExtraCopies(directory, 1, errors::add)) {
            copies.onOpen(message -> sent.add(new MessageHeaderDecoder()
                    .wrap(new UnsafeBuffer(message), 0)
                    .templateId()));
            Files.createFile(
                    Files.createDirectory(obstacle).resolve("file")); // the store cannot make a file for the frame
            for (int i = 0; i < 2; i++) {
                assertEquals(ListFramesDecoder.TEMPLATE_ID, sent.take());
                receiveList(copies, frame);
                assertEquals(ReadFramesDecoder.TEMPLATE_ID, sent.take());
                FrameAnswer.send(
                        message -> copies.onMessage(new UnsafeBuffer(message), message.length),
                        List.of(new FrameAnswer(frame, bytes)));
                if (i == 0) {
                    errors.take();
                    IoUtil.delete(obstacle.toFile(), false);
                }
            }
            assertEquals(ListFramesDecoder.TEMPLATE_ID, sent.take());
            assertEquals(1, copies.count());
        }
        assertEquals(0, errors.size());
    }
}
