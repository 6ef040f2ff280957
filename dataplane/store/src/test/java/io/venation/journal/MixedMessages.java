package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.StreamContent;
import io.venation.message.MessageLimits;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.ReassemblyPool;
import io.venation.message.internal.StreamEnd;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes messages to a journal and reads them. The number and the length of a message determine its bytes. */
final class MixedMessages {
    private static final int[] LENGTH_BOUNDS = {1, 100, 100, 3_000, 13_000, 60_000};

    private final FrameKernels kernels;

    /** A message that was written, or read with the correct bytes. */
    record Message(long number, int length) {
        byte[] bytes() {
            final byte[] bytes = new byte[length];
            new SplittableRandom((number << 32) | length).nextBytes(bytes);
            return bytes;
        }
    }

    MixedMessages(final FrameKernels kernels) {
        this.kernels = kernels;
    }

    static int length(final SplittableRandom random) {
        return random.nextInt(LENGTH_BOUNDS[random.nextInt(LENGTH_BOUNDS.length)]);
    }

    /** Continues a journal with messages, and starts a frame for each. Stops after a message that the disk has refused. */
    List<Message> append(final Path directory, final FrameJournal journal, final int... lengths) throws IOException {
        final StreamEnd end = end(directory, journal);
        final MessageEncoder encoder = new MessageEncoder(new FrameSealer(kernels, Suite.DEFAULT, true), end);
        final List<Message> messages = new ArrayList<>();
        try {
            for (final int length : lengths) {
                final Message message = new Message(end.number() + messages.size(), length);
                assertTrue(encoder.add(new UnsafeBuffer(message.bytes()), 0, length, MessageLayout.NO_POSITION));
                if (journal.append(encoder.address(0), SealedFrameLayout.STRIDE, encoder.seal(1)) < 0) {
                    break;
                }
                messages.add(message);
            }
        } finally {
            Reference.reachabilityFence(encoder);
        }
        return messages;
    }

    private StreamEnd end(final Path directory, final FrameJournal journal) throws IOException {
        if (journal.next() == 0) {
            return StreamEnd.empty(0);
        }
        try (JournalReader reader = new JournalReader(directory, journal.control(), kernels)) {
            assertEquals(1, reader.read(journal.next() - 1, journal.next()));
            return StreamEnd.after(reader.address() + SealedFrameLayout.FRAME_OFFSET, journal.next() - 1);
        }
    }

    /** Verifies a journal, and returns its messages. */
    List<Message> read(final Path directory) throws IOException {
        final List<Message> messages = new ArrayList<>();
        final Delivery delivery = new Delivery((sessionId, loss) -> fail(directory + ": " + loss));
        final MessageDecoder decoder = new MessageDecoder(0, new ReassemblyPool(MessageLimits.of(1 << 20)), delivery);
        final FrameVerifier verifier = new FrameVerifier(kernels, Suite.DEFAULT);
        delivery.begin(
                (buffer, offset, length, header) -> {
                    final byte[] bytes = new byte[length];
                    buffer.getBytes(offset, bytes);
                    messages.add(new Message(header.number(), length));
                    assertArrayEquals(messages.getLast().bytes(), bytes);
                },
                Integer.MAX_VALUE);
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, kernels)) {
            assertEquals(StreamContent.MESSAGES, control.content());
            for (long next = control.first(); next < control.written(); next++) {
                assertEquals(1, reader.read(next, next + 1), directory + ": frame " + next);
                assertEquals(
                        1,
                        verifier.verify(reader.address(), SealedFrameLayout.LENGTH, 1, next, true),
                        directory + ": frame " + next);
                decoder.decode(
                        reader.address() + SealedFrameLayout.FRAME_OFFSET,
                        reader.address() + SealedFrameLayout.RECEIPT_OFFSET);
            }
            assertEquals(control.writtenPosition().chainHead(), reader.chainHead(control.written()));
        }
        delivery.end();
        return messages;
    }
}
