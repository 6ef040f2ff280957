package io.venation.sim.internal;

import io.venation.node.internal.MessageCodec;
import io.venation.sim.Fault;
import java.util.EnumSet;
import java.util.Set;

/** Defines the nodes of a simulation, their work, and the checks. One instance serves one run. */
public interface Scenario extends AutoCloseable {
    /**
     * Returns the codec of the protocol, or null. With a codec, one seed in a hundred encodes all messages and uses real
     * signatures. The ids of the nodes must then come from {@link World#newId}.
     */
    default MessageCodec codec() {
        return null;
    }

    /** Returns the faults that the system must survive. */
    default Set<Fault> faults() {
        return EnumSet.allOf(Fault.class);
    }

    /**
     * Adds the nodes, and plans the requests.
     *
     * @param world without nodes.
     */
    void start(World world);

    /**
     * Checks what must always hold. The simulation calls this method often.
     *
     * @param world with its nodes. Some can be down.
     * @return the problem in one line, or null.
     */
    String violation(World world);

    /**
     * Checks whether the system has done all its work. The simulation calls this method after all faults have ended.
     *
     * @param world with its nodes, which all run.
     * @return the missing work in one line, or null.
     */
    String missing(World world);

    /** Releases the memory of the run. */
    @Override
    default void close() {}
}
