package io.venation.sim;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.RootedStore;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs a state machine on the simulated members of a ledger, in virtual time. A seed repeats a run. One thread. */
public final class LedgerSimulator implements AutoCloseable {
    private static final long PROPOSAL_MS = 1_000;

    private final World world;
    private final List<Digest> members;
    private final ModelLedger log;

    /**
     * Starts the members.
     *
     * @param seed        determines the run.
     * @param faults      that can happen. The seed draws how often.
     * @param memberCount from 1 to 7.
     * @param machines    creates the state machine of a member, as in {@code NodeContext.ledger}.
     */
    public LedgerSimulator(
            final long seed,
            final Set<Fault> faults,
            final int memberCount,
            final Function<RootedStore, StateMachine> machines) {
        if (memberCount < 1 || memberCount > Epoch.MEMBER_LIMIT) {
            throw new IllegalArgumentException(
                    "memberCount=" + memberCount + ": must be from 1 to " + Epoch.MEMBER_LIMIT);
        }
        world = new World(seed, faults, null);
        members = Stream.generate(world::newId).limit(memberCount).toList();
        final EpochHistory founding = new EpochHistory(members.getFirst(), new Digest(1, 2, 3, 4), world::isValid);
        log = new ModelLedger(
                world,
                (host, store, kernels, others, clusters) ->
                        new LedgerNode(host, founding, store, kernels, machines, others, clusters, () -> members));
        members.forEach(member -> world.add(member, null, log::start));
        world.after(PROPOSAL_MS, this::proposeMembers);
        world.run(PROPOSAL_MS);
    }

    /** The founder begins alone. A fault can lose its proposal, so it repeats it until the others are members. */
    private void proposeMembers() {
        final LedgerNode founder = world.protocol(members.getFirst(), LedgerNode.class);
        if (founder != null) {
            if (founder.history().latest().members().size() == members.size()) {
                return;
            }
            founder.replaceMembers(members);
        }
        world.after(PROPOSAL_MS, this::proposeMembers);
    }

    /**
     * Returns the ledger of a member. Its outcomes arrive during {@link #run}.
     *
     * @param index of the member, from 0.
     * @return null while the member is down, which needs {@link Fault#CRASHES}.
     */
    public Ledger member(final int index) {
        return world.protocol(members.get(index), LedgerNode.class);
    }

    /**
     * Lets time pass.
     *
     * @param durationMs virtual time.
     */
    public void run(final long durationMs) {
        world.run(durationMs);
    }

    @Override
    public void close() {
        log.close();
    }
}
