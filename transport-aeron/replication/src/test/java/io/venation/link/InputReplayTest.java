package io.venation.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.WriterOptions;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.MessageLimits;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An input is a list of words, each with a position and a message, such as {@code 1:tea}. */
final class InputReplayTest {
    private static final MessageLimits LIMITS = MessageLimits.ofProperties();

    @TempDir
    private Path directory;

    private static long position(final String word) {
        return Long.parseLong(word.substring(0, word.indexOf(':')));
    }

    private static UnsafeBuffer message(final String word) {
        return new UnsafeBuffer(word.substring(word.indexOf(':') + 1).getBytes(UTF_8));
    }

    /** Writes each input into a frame or block of its own. The peer confirms none, so all lie above the watermark. */
    private void write(final Compression compression, final String... inputs) throws IOException {
        final WriterOptions options =
                new WriterOptions(Owner.PROGRAM, new Acknowledgement.Durable(), Retention.ALL, Threading.NONE);
        try (MessageWriter writer =
                new MessageWriter(directory, options, compression, MessageWriter.queue(1 << 16, 1 << 18))) {
            writer.journal.control().notePeer(true);
            for (final String input : inputs) {
                for (final String word : input.split(" ", -1)) {
                    assertTrue(
                            writer.sender.offer(message(word), 0, message(word).capacity(), position(word)) > 0);
                }
                writer.write();
            }
        }
    }

    /** Returns the words that a writer must offer. */
    private String replay(final String input) throws IOException {
        final List<String> offered = new ArrayList<>();
        try (InputReplay replay = new InputReplay(directory, LinkMessageWriter.lastPosition(directory), LIMITS)) {
            for (final String word : input.split(" ", -1)) {
                if (!replay.skips(message(word), 0, message(word).capacity(), position(word))) {
                    offered.add(word);
                }
            }
            replay.finish();
        }
        return String.join(" ", offered);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd"})
    void shouldSkipATrueReplayFromEachPoint(final String compression) throws IOException {
        final String large = "40:" + "x".repeat(30_000);
        write(Compression.parse(compression), "1:a 2:a 3:b", "-1:plain", "10:c 20: 30:c", large, "50:d");
        final List<String> words = List.of("1:a", "2:a", "3:b", "10:c", "20:", "30:c", large, "50:d", "60:new");
        for (int first = 0; first < words.size(); first++) {
            assertEquals("60:new", replay(String.join(" ", words.subList(first, words.size()))));
        }
        for (int end = 1; end < words.size(); end++) {
            assertEquals("", replay(String.join(" ", words.subList(0, end))));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1:x 2:y 3:z 30:new, has another message at position 1",
        "1:x, has another message at position 1",
        "1:a 2:x, has another message at position 2",
        "1:c, has another message at position 1",
        "1:a 2:b 3:c 10:d 20:x 30:new, has another message at position 20",
        "10:d 15:e 30:new, has another message at position 15",
        "1:b, cannot show that it has the input from position 1 on",
        "1:b 30:new, cannot show that it has the input from position 1 on",
        "1:b 10:d 20:e, cannot show that it has the input from position 1 on"
    })
    void shouldRefuseOtherMessagesAtOldPositions(final String input, final String problem) throws IOException {
        write(Compression.NONE, "1:a 2:b 3:c", "10:d 20:e");
        final String error =
                assertThrows(StoreException.class, () -> replay(input)).getMessage();
        assertTrue(error.contains(problem), error);
    }

    @Test
    void shouldSkipDeletedMessagesOnlyIfAKeptOneMatches() throws IOException {
        final int count = MessageJournal.SEGMENT_FRAMES + 1;
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            for (int i = 0; i < count; i++) {
                journal.batch(10);
            }
        }
        try (JournalControl control = JournalControl.open(directory)) {
            new Retention(1, Long.MAX_VALUE).apply(directory, control, System.currentTimeMillis(), 0, _ -> {});
            assertEquals(MessageJournal.SEGMENT_FRAMES, control.first());
        }
        assertThrows(StoreException.class, () -> replay("0:x 1:y"));
        assertThrows(StoreException.class, () -> replay("0:x " + (count - 1) + ":y " + count + ":new"));
        try (InputReplay replay = new InputReplay(directory, count - 1, LIMITS)) {
            for (int i = 0; i <= count; i++) {
                assertEquals(i < count, replay.skips(MessageJournal.message(i, 10), 0, 10, i));
            }
        }
    }
}
