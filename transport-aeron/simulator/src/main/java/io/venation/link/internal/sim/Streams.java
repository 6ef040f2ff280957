package io.venation.link.internal.sim;

import io.venation.link.internal.sim.Messages.Message;
import java.util.BitSet;
import java.util.List;

/** Reads the whole stream at each site, and compares the results. */
final class Streams {
    private Streams() {}

    private static BitSet read(final LinkWorld world, final Host host) {
        final ReaderProgram reader = new ReaderProgram(world, host, null);
        reader.readAll();
        return reader.memory.received;
    }

    /** Returns null if each site has all the messages before the last one that any site has, and no others. */
    static String difference(final LinkWorld world, final Message last) {
        final BitSet expected = new BitSet();
        Message oldest = last;
        for (Message message = last; message != null; message = message.previous) {
            expected.set(message.id);
            oldest = message;
        }
        for (int id = 0; id < oldest.id; id++) { // a gap has given up all kept frames, and with them the predecessor
            expected.set(id, world.messages.get(id).number < oldest.number);
        }
        final List<BitSet> streams =
                world.hosts.stream().map(host -> read(world, host)).toList();
        final BitSet required = new BitSet();
        if (!world.has(LinkFault.RETENTION)) {
            streams.forEach(required::or);
            required.and(expected);
        }
        required.set(last.id);
        // A repair after a rollback can mix two histories.
        if (world.roles.isRolledBack() && (world.has(LinkFault.DAMAGE) || world.has(LinkFault.RETENTION))) {
            expected.or(streams.get(world.hosts.indexOf(last.reign.host)));
        }
        for (int i = 0; i < streams.size(); i++) {
            final Message extra = firstBeyond(world, streams.get(i), expected);
            final Message lacking = firstBeyond(world, required, streams.get(i));
            if (extra != null || lacking != null) {
                return world.hosts.get(i) + (extra == null ? " lacks " + lacking : " still has " + extra);
            }
        }
        return null;
    }

    /** Returns null unless an original lacks a message that one of its copies has. */
    static String repairable(final LinkWorld world, final Host original) {
        final BitSet own = read(world, original);
        for (final Host copy : world.hosts) {
            if (!copy.equals(original)
                    && !copy.isDrilled
                    && original.holdings.reign.equals(copy.holdings.reign)
                    && !world.roles.isRolledBack()) {
                final BitSet other = read(world, copy);
                other.and(original.holdings.everDurable);
                if (copy.holdings.isRelayed) {
                    other.and(copy.holdings.unrelayed);
                }
                if (world.has(LinkFault.RETENTION)) {
                    other.clear(0, own.isEmpty() ? world.messages.count() : own.nextSetBit(0));
                }
                final Message lacking = firstBeyond(world, other, own);
                if (lacking != null) {
                    return original + " does not get " + lacking + " back from " + copy;
                }
            }
        }
        return null;
    }

    /** Returns whether a site has a message from a clone of the original's directory, and the original lacks it. */
    static boolean hasDrillMessage(final LinkWorld world, final Host host, final Host original) {
        return world.siteAudit.hasTwinMessage(host)
                && read(world, host).stream()
                        .anyMatch(id ->
                                world.messages.get(id).reign.cause == null && !original.holdings.everDurable.get(id));
    }

    private static Message firstBeyond(final LinkWorld world, final BitSet ids, final BitSet others) {
        return world.messages.get(
                ids.stream().filter(id -> !others.get(id)).findFirst().orElse(-1));
    }
}
