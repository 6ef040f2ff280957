package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;

/** Checks each effect of a {@link StreamReplica} against the rules on which an automatic failover rests. */
final class StreamInvariants {
    private StreamInvariants() {}

    /** Throws an {@link IllegalStateException} that names the broken rule. */
    static void check(final StreamSituation now, final StreamEffect effect) {
        final String broken = switch (effect) {
            case StreamEffect.None() -> "";
            case StreamEffect.Store(Members next, boolean endsAlone) ->
                endsAlone && next.size() == 0 ? "a stream stays alone until it has a recorded set" : ofSet(now, next);
            case StreamEffect.Propose(Listing listing) -> ofListing(now, listing);
        };
        if (!broken.isEmpty()) {
            throw new IllegalStateException(
                    broken + ": effect=" + effect + ", listing=" + now.listing() + ", members=" + now.members());
        }
    }

    private static String ofSet(final StreamSituation now, final Members next) {
        final Members known = now.ownMembers();
        final boolean isDecided = now.isHeld() && now.isCommitted();
        if (next.size() > known.size() && !isDecided) {
            return "a stream begins to acknowledge only in the epoch of a committed listing";
        }
        if (now.isHeld() && next.isComplete() && !awaitsAllMembers(now, next)) {
            return "a stream that acknowledges awaits an admitted directory of each member";
        }
        final boolean hasOlderRow = now.group() != null && !now.group().isCurrent();
        return isDecided || hasOlderRow || next.awaited().containsAll(known.awaited())
                ? ""
                : "only a committed listing ends the wait for a directory";
    }

    private static boolean awaitsAllMembers(final StreamSituation now, final Members next) {
        return now.group().others().stream()
                .map(now.listing().directories()::get)
                .allMatch(directory -> directory != null && next.awaited().contains(directory));
    }

    private static String ofListing(final StreamSituation now, final Listing next) {
        final Listing known = now.listing();
        if (!next.admits(now.group().tag(), now.tag())) {
            return "a site lists a stream only with its own directory";
        }
        if (!now.has(next.epochId())) {
            return (now.isAdmitted() || now.isLed())
                            && now.group().isSole()
                            && next.directories().size() == 1
                    ? ""
                    : "only an admitted directory of the only member takes a stream over";
        }
        return next.directories().entrySet().stream()
                        .allMatch(entry -> entry.getKey() == now.group().tag()
                                || (known != null && known.admits(entry.getKey(), entry.getValue()))
                                || now.members().awaited().contains(entry.getValue()))
                ? ""
                : "the original awaits a directory before it admits it";
    }
}
