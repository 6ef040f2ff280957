package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.RecordClient;
import java.util.List;

/** Checks each effect of a {@link GroupReplica} against the rules on which an automatic failover rests. */
final class GroupInvariants {
    private GroupInvariants() {}

    /** Throws an {@link IllegalStateException} that names the broken rule. */
    static void check(final GroupEvent event, final GroupSituation now, final GroupEffect effect) {
        final String broken = switch (effect) {
            case GroupEffect.None() -> "";
            case GroupEffect.Store store -> ofSet(event, now, store.members());
            case GroupEffect.Await await -> ofSet(event, now, await.members());
            case GroupEffect.Propose(Row row) -> row == null || row.equals(now.row()) ? "" : ofRow(event, now, row);
        };
        if (!broken.isEmpty()) {
            throw new IllegalStateException(
                    broken + ": effect=" + effect + ", row=" + now.row() + ", members=" + now.members());
        }
    }

    private static String ofSet(final GroupEvent event, final GroupSituation now, final Members next) {
        if (next.generation() < now.generation()) {
            return "the stored generation never falls";
        }
        if (now.leads() && next.size() > 0 && !next.awaited().containsAll(now.others())) {
            return "an original that acknowledges awaits each member";
        }
        final boolean isConfirmed =
                event instanceof GroupEvent.Answered answered && answered.answer() == RecordClient.Answer.CONFIRMED;
        return isConfirmed || next.awaited().containsAll(now.ownMembers().awaited())
                ? ""
                : "only a confirmed request ends the wait for a site";
    }

    private static String ofRow(final GroupEvent event, final GroupSituation now, final Row next) {
        final List<Long> members = now.isCurrent() ? now.row().members() : List.of();
        if (next.original() != now.tag() || next.generation() < now.generation()) {
            return "a site records only itself as the original, and never in an earlier generation";
        }
        if (!next.epochId().equals(now.epochId()) || !now.leads()) {
            return members.contains(now.tag())
                            && next.members().size() == 1
                            && next.position() == now.row().position()
                    ? ""
                    : "only a member takes over, alone and at the recorded position";
        }
        final boolean converts = event instanceof GroupEvent.Shrink && !now.isFormed();
        if (!members.contains(now.tag()) && !now.streams().leadsAll() && !converts) {
            return "a site outside the set records itself only while it leads all streams";
        }
        return next.without(now.tag()).stream()
                        .allMatch(site -> members.contains(site)
                                || now.ownMembers().awaited().contains(site))
                ? ""
                : "the original awaits a site before it records it";
    }
}
