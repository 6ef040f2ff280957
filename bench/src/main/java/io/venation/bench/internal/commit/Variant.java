package io.venation.bench.internal.commit;

import java.util.Locale;

/** Names a system that stores a message durably. All except the last one do that at two sites. */
enum Variant {
    /** The writer and the site share a process. */
    EMBEDDED("embedded"),
    /** The writer has its own process, beside {@code link run}. */
    SERVICE("service"),
    /** Kafka's Java client writes to {@code link run --kafka}. */
    KAFKA("kafka-client"),
    POSTGRES("peer:postgresql"),
    /** Writes and forces at one site and then at the other, without hashes, encryption and repair. */
    FLOOR("floor"),
    /** One write and its fsync. */
    FSYNC("fsync");

    /** Is its name in the results. */
    final String label;

    Variant(final String label) {
        this.label = label;
    }

    /** The floor has no batches, so it takes one client only. */
    boolean takes(final Load load) {
        return (this != FLOOR && this != FSYNC) || load.equals(Load.closed(1));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
