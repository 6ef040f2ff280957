package io.venation.host.internal;

import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Lets a trial replace the hosts of the members in this process with ones that sign conflicting votes. Only a call enables this: no option,
 * property or file does, because such votes are evidence against the key for ever. Any thread.
 */
public final class Equivocation {
    private static volatile BiFunction<Host, Supplier<List<Digest>>, Host> hosts = (honest, _) -> honest;

    private Equivocation() {}

    /** Sets the function for the ledgers that open from now on. It takes the honest host, and the other members. */
    public static void enable(final BiFunction<Host, Supplier<List<Digest>>, Host> liar) {
        hosts = liar;
    }

    /** Returns the host of a member that opens now. Outside a trial, that is the honest one. */
    public static Host hostOf(final Host honest, final Supplier<List<Digest>> peers) {
        return hosts.apply(honest, peers);
    }
}
