package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.StoreCommand;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.io.IOException;

/** A name whose snapshot has no frames. A recovery of the ledger leaves such a name if it loses the removal and a sweep. */
public final class LostSnapshot {
    private LostSnapshot() {}

    /** Adds the name to the ledger of a node. */
    public static void create(final String address, final KeyDirectory keys, final String name) throws IOException {
        try (StoreAccess access = new RemoteStore(address, null, keys)) {
            final Digest secret = new Digest(1, 2, 3, 4);
            final long sweep = access.submit(StoreCommand.open(secret));
            assertTrue(new OwnNames(access).assign(secret, sweep, name, new Digest(5, 6, 7, 8), earlier -> true));
        }
    }
}
