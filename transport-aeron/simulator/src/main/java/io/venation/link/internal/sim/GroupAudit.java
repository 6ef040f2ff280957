package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that a group with an acknowledged commit would skip no message at a site that can take over. */
final class GroupAudit {
    private final LinkWorld world;
    private final Set<String> acknowledged = new TreeSet<>();

    /** By group: the highest position that it has committed since its last acknowledged commit, or in that one. */
    private final Map<String, Long> highest = new TreeMap<>();

    GroupAudit(final LinkWorld world) {
        this.world = world;
    }

    void onCommit(final String group, final long next) {
        highest.merge(group, next, Math::max);
    }

    void onAcknowledged(final Host host, final String group, final long next, final boolean isFirst) {
        acknowledged.add(group);
        if (world.arbiter == null) {
            if (isFirst
                    && !host.holdings.reign.beginsDrill
                    && world.machines.stream().allMatch(other -> other.equals(host) || lacks(other, group))) {
                fail("the first commit of " + group + " is acknowledged, but is durable only at " + host);
            }
            return;
        }
        // A commit of a replaced original, or one that runs beside this one, can be higher.
        if (world.setAudit.isRecorded(host.holdings.state.epoch()) && world.roles.reignCount() == 1) {
            highest.put(group, next);
        }
        checkMembers();
    }

    void checkMembers() {
        for (final Host member : world.setAudit.members()) {
            for (final String group : acknowledged) {
                if (lacks(member, group)) {
                    fail(group + " has an acknowledged commit, but the member " + member + " has no position");
                } else if (position(member, group) > highest.get(group)) {
                    fail(group + " would skip the messages from " + highest.get(group) + " on at the member " + member);
                }
            }
        }
    }

    private static boolean lacks(final Host host, final String group) {
        return host.disk.readDurable(Host.DIRECTORY + "/consumers/" + group + "/" + SharedFile.NAME) == null;
    }

    private static long position(final Host host, final String group) {
        try (JournalControl control = JournalControl.openAsItIs(host.directory())) {
            final SharedPosition position = new SharedFile(host.directory(), control, group).read();
            return position == null ? 0 : position.next();
        } catch (final IOException _) {
            return 0;
        }
    }

    private void fail(final String problem) {
        if (world.machines.stream().noneMatch(host -> host.holdings.isDamaged || host.holdings.replacementCount > 0)
                && (world.arbiter == null || !world.arbiter.hasLostRecord())) {
            world.fail(problem);
        }
    }
}
