package io.venation.journal.internal;

import java.util.Objects;

/**
 * The part that a site has in a stream. Only {@link #after} leads from one role to another.
 *
 * <pre>
 *   Original ── StopWriter ──► HandingOver ── Grant ──► HandedOver        Copy
 *      │  ▲                      │   │                      │              │
 *      │  └─────── Resume ───────┘   │                    Fence          Fence
 *    Fence                         Fence                    ▼              │
 *      └───────► Superseded ◄────────┘                  FencedCopy ◄───────┘
 * </pre>
 *
 * <p>From each role, {@link Enter} leads to {@link Original} or {@link Copy} in a new epoch.
 */
public sealed interface SiteRole {
    /** Takes writers. */
    record Original() implements SiteRole {}

    /** Is still the original, but its writer must stop for the named site. */
    record HandingOver(String successor) implements SiteRole {
        public HandingOver {
            Objects.requireNonNull(successor, "successor");
        }
    }

    /** Has ended its own epoch, and has granted the next one. It still collects the acknowledgements of its last frames. */
    record HandedOver(StreamEpoch grant) implements SiteRole {
        public HandedOver {
            Objects.requireNonNull(grant, "grant");
        }
    }

    /** Was the original, and knows a later epoch that it does not follow yet. */
    record Superseded(StreamEpoch fence) implements SiteRole {
        public Superseded {
            Objects.requireNonNull(fence, "fence");
        }
    }

    /** Gets its frames from another site. */
    record Copy() implements SiteRole {}

    /** Is a copy, and knows a later epoch that it does not follow yet. */
    record FencedCopy(StreamEpoch fence) implements SiteRole {
        public FencedCopy {
            Objects.requireNonNull(fence, "fence");
        }
    }

    /** A cause for another role. */
    sealed interface Event {}

    /** The original accepts the request of a site for a switchover. */
    record StopWriter(String successor) implements Event {}

    /** The switchover does not happen. */
    record Resume() implements Event {}

    /** The writer has stopped, and the successor gets an epoch that begins after its last frame. */
    record Grant(String successor, StreamEpoch epoch) implements Event {}

    /** The site learns the epochs of a site that may promote the stream. */
    record Fence(Lineage other) implements Event {}

    /** The site takes frames from another one, without a change of its epoch. */
    record Follow() implements Event {}

    /** The site enters the last epoch of a lineage, as its original or as a copy. */
    record Enter(Lineage next, boolean leads) implements Event {}

    /**
     * Returns the role after an event. Several processes share a journal, so another event can have come first. If the event no longer
     * applies, the role stays.
     *
     * @param own the epochs of the site before the event.
     */
    default SiteRole after(final Event event, final Lineage own) {
        final SiteRole next = switch (event) {
            case StopWriter(String successor) -> this instanceof Original ? new HandingOver(successor) : this;
            case Resume _ -> this instanceof HandingOver ? new Original() : this;
            case Grant(String successor, StreamEpoch epoch) ->
                equals(new HandingOver(successor))
                                && epoch.parent().equals(own.last().id())
                        ? new HandedOver(epoch)
                        : this;
            case Fence(Lineage other) -> {
                final boolean isNews = own.relationOf(other) == Lineage.Relation.NEWER
                        && (fence() == null || fence().number() < other.last().number());
                yield isNews ? of(isCopy(), other.last(), null, null) : this;
            }
            case Follow _ -> isCopy() ? this : of(true, fence(), null, null);
            case Enter(Lineage _, boolean leads) -> leads ? new Original() : new Copy();
        };
        final boolean isNewEpoch =
                event instanceof Enter(Lineage entered, boolean _) && own.relationOf(entered) != Lineage.Relation.SAME;
        require(isNewEpoch || leads() || !next.leads(), "a site becomes the original only in a new epoch", event);
        require(event instanceof Enter || fence() == null || next.fence() != null, "a fence stays", event);
        require(next.grant() == null || !own.contains(next.grant().id()), "a grant is a new epoch", event);
        return next;
    }

    private void require(final boolean holds, final String invariant, final Event event) {
        if (!holds) {
            throw new IllegalStateException(invariant + ": role=" + this + ", event=" + event);
        }
    }

    /** Returns the role that the four fields of the stored state describe. A fence ends each switchover. */
    static SiteRole of(final boolean isCopy, final StreamEpoch fence, final String successor, final StreamEpoch grant) {
        if (fence != null) {
            return isCopy ? new FencedCopy(fence) : new Superseded(fence);
        }
        if (isCopy) {
            return grant == null ? new Copy() : new HandedOver(grant);
        }
        return successor == null ? new Original() : new HandingOver(successor);
    }

    /** Returns whether the site is the original as far as it knows, even if its writer must stop. */
    default boolean leads() {
        return this instanceof Original || this instanceof HandingOver;
    }

    /** Returns whether the next frames come from another site. */
    default boolean isCopy() {
        return !leads() && !(this instanceof Superseded);
    }

    /** Returns the later epoch that the site knows, or null. With one, the site acknowledges nothing in its own epoch. */
    default StreamEpoch fence() {
        return null;
    }

    /** Returns the site for which the writer must stop, or null. */
    default String successor() {
        return null;
    }

    /** Returns the epoch that the site has granted, or null. */
    default StreamEpoch grant() {
        return null;
    }
}
