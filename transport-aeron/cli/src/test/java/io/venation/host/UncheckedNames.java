package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.internal.StoreCommand;
import io.venation.host.internal.store.OwnNames;
import io.venation.host.internal.store.RemoteStore;
import io.venation.host.internal.store.StoreAccess;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.io.IOException;

/** Assigns names without putting frames, as a hostile user can. A recovery of the ledger can also leave a name without frames. */
public final class UncheckedNames {
    private UncheckedNames() {}

    /** Adds a name to the ledger of a node. */
    public static void assign(final String address, final KeyDirectory keys, final String name, final Digest snapshot)
            throws IOException {
        try (StoreAccess access = new RemoteStore(address, null, keys)) {
            final Digest secret = new Digest(1, 2, 3, 4);
            final long sweep = access.submit(StoreCommand.open(secret));
            assertTrue(new OwnNames(access).assign(secret, sweep, name, snapshot, earlier -> true));
        }
    }
}
