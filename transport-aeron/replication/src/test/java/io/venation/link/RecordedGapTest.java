package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.FrameLocation;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.scrub.Gaps;
import io.venation.link.internal.scrub.Verification;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies a stream of 40 frames, whose original gives up frame 20 or its whole segment. */
final class RecordedGapTest extends LinkSites {
    enum Loss {
        PAYLOAD,
        RECEIPT,
        SEGMENT
    }

    private void damage(final String site, final Loss loss) throws IOException {
        final FrameLocation location = FrameLocation.of(folder.resolve(site), 20);
        final byte[] bytes = Files.readAllBytes(location.file());
        bytes[(int) (loss == Loss.PAYLOAD ? location.payloadOffset() : location.digestOffset())] ^= 1;
        Files.write(location.file(), bytes);
        if (loss == Loss.SEGMENT) {
            Files.delete(location.file());
        }
    }

    private void giveUp(final boolean isForced) throws IOException {
        Gaps.record(folder.resolve("origin"), isForced, kernels, SystemEpochClock.INSTANCE);
    }

    private void replicate(final String from, final String to) throws Exception {
        try (LinkAgent source = source(from);
                LinkAgent sink = sink(copy("", to))) {
            Turns.until(() -> areCopied(from) && isIntact(to), source, sink);
        }
    }

    private boolean isIntact(final String site) {
        try {
            return Verification.run(folder.resolve(site), kernels, SystemEpochClock.INSTANCE)
                    .damaged()
                    .isEmpty();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the frames at which a reader gets an error, and checks that it gets all others. */
    private List<Long> lostAt(final String site, final long end) throws IOException {
        final List<Long> lost = new ArrayList<>();
        try (LinkReader reader = new LinkReader(folder.resolve(site), 0, kernels).readUnacknowledged()) {
            for (int count = 1; count != 0; ) {
                count = reader.poll((_, _, _, _) -> {});
                if (count < 0) {
                    assertEquals(LinkReader.NOT_KEPT, count);
                    lost.add(reader.next());
                    reader.skip();
                }
            }
            assertEquals(end, reader.next());
            assertEquals(0, reader.control().generation());
        }
        return lost;
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void shouldPassAGapOnToACopyOfACopy(final Loss loss) throws Exception {
        write("origin", texts("a", 40));
        damage("origin", loss);
        giveUp(false);
        write("origin", texts("b", 2));
        replicate("origin", "copy");
        replicate("copy", "second");
        assertEquals(
                loss == Loss.SEGMENT ? LongStream.range(16, 32).boxed().toList() : List.of(20L), lostAt("second", 42));
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void shouldLeaveTheFramesOfACopyThatStillHasThem(final Loss loss) throws Exception {
        write("origin", texts("a", 40));
        replicate("origin", "copy");
        damage("origin", loss);
        assertTrue(assertThrows(StoreException.class, () -> giveUp(false))
                .getMessage()
                .contains("sink has had frame"));
        giveUp(true);
        write("origin", texts("b", 2));
        replicate("origin", "copy");
        assertEquals(List.of(), lostAt("copy", 42));
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void shouldContinueWithoutARewindAtACopyWithOtherDamage(final Loss loss) throws Exception {
        write("origin", texts("a", 40));
        replicate("origin", "copy");
        damage("origin", Loss.PAYLOAD);
        damage("copy", loss);
        giveUp(true);
        write("origin", texts("b", 2));
        replicate("origin", "copy");
        assertEquals(List.of(20L), lostAt("copy", 42));
    }

    @Test
    void shouldWaitForASiteThatHasNotReportedInThisEpoch() throws Exception {
        write("origin", texts("a", 40));
        try (JournalControl control = JournalControl.open(folder.resolve("origin"))) {
            control.notePeer(true);
            damage("origin", Loss.PAYLOAD);
            assertTrue(assertThrows(StoreException.class, () -> giveUp(false))
                    .getMessage()
                    .contains("has not connected yet"));
            control.peer("site-b");
            assertTrue(assertThrows(StoreException.class, () -> giveUp(false))
                    .getMessage()
                    .contains("site-b has not connected in this epoch"));
        }
    }
}
