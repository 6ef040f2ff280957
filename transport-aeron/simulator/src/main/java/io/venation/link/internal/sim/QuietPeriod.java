package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Carry;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Leaves a healed stream without new messages, and checks that each site with a limit of age deletes all of them from its disk. */
final class QuietPeriod {
    /** Covers the longest age, and the intervals of the retention and of the early end. */
    static final long LIMIT_MS = 70_000;

    private static final long CHECK_MS = 2_000;

    private final LinkWorld world;
    private final Host original;
    private final long endMs;
    private final boolean mustDelete;
    private long checkMs;

    QuietPeriod(final LinkWorld world, final Host original) {
        this.world = world;
        this.original = original;
        endMs = world.nowMs() + LIMIT_MS;
        // The early end waits for former copies, and the retention for a consumer, a repair or a clock that has jumped.
        mustDelete = !world.isOperated
                && !world.holds
                && !world.has(LinkFault.CLOCKS)
                && !world.has(LinkFault.DAMAGE)
                && !world.roles.isRolledBack()
                && !world.isChain
                && !hasJustEndedEarly();
        if (world.chance(50)) { // the site then ends the segment itself
            original.stop(WriterProgram.class);
        }
    }

    static boolean hasAge(final Host host) {
        return host.retention.ageMs() != Long.MAX_VALUE;
    }

    private boolean hasJustEndedEarly() {
        try (JournalControl control = JournalControl.open(original.directory())) {
            return Carry.at(original.directory(), control, control.header().segmentOf(control.durable() - 1)) != null;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isOver() {
        if (world.nowMs() < checkMs) {
            return false;
        }
        checkMs = world.nowMs() + CHECK_MS;
        for (final Host host : world.hosts) {
            host.holdings.rescan();
            if (hasAge(host) && !host.holdings.present.isEmpty()) {
                // A late switchover can have chosen a site that keeps everything, and that ends no segment early.
                if (world.nowMs() > endMs
                        && mustDelete
                        && world.hosts.stream().anyMatch(site -> site.holdings.isOriginal() && hasAge(site))) {
                    world.fail(host + " keeps " + world.messages.get(host.holdings.present.nextSetBit(0))
                            + " on its disk, after its age");
                }
                return world.nowMs() > endMs;
            }
        }
        world.trace("the quiet stream has no message left");
        return true;
    }
}
