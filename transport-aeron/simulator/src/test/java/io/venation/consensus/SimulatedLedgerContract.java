package io.venation.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerContract;
import io.venation.ledger.Outcome;
import io.venation.sim.Fault;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Runs the contract on simulated nodes. */
abstract class SimulatedLedgerContract extends LedgerContract {
    private final SimulatedLedger simulated = new SimulatedLedger(1, 4, EnumSet.noneOf(Fault.class));

    SimulatedLedgerContract(final Epoch.Trust trust) {
        simulated.replaceMembers(simulated.nodes, trust, 1);
        assertEquals(trust, simulated.latest().trust());
    }

    @AfterEach
    void close() {
        simulated.close();
    }

    @Override
    protected Ledger ledger() {
        return simulated.node(1);
    }

    @Override
    protected void await(final List<Outcome> received, final int count) {
        for (int i = 0; i < 60 && received.size() < count; i++) {
            simulated.world.run(1_000);
        }
        assertEquals(count, received.size());
    }

    @Override
    protected boolean isValid(final CommitReceipt receipt) {
        return simulated.node(0).history().isValid(receipt);
    }
}
