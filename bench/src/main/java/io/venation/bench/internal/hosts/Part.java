package io.venation.bench.internal.hosts;

import io.venation.bench.internal.hosts.End.Waiting;
import java.util.List;
import java.util.Locale;

/** The parts of {@code bench hosts}. */
enum Part {
    ROUND_TRIP("the applications yield"),
    INVOKED("the applications run the drivers"),
    DELAY("one way, from the planned time"),
    RATE("full load"),
    IPC("");

    final String setting;

    Part(final String setting) {
        this.setting = setting;
    }

    List<Load> loads() {
        return switch (this) {
            case ROUND_TRIP, INVOKED -> List.of(Load.LONE);
            case DELAY -> List.of(Load.planned(10_000), Load.planned(100_000), Load.planned(500_000));
            case RATE -> List.of(Load.full(100), Load.full(1_000));
            case IPC -> List.of(Load.full(1_000));
        };
    }

    Waiting waiting() {
        return this == INVOKED ? Waiting.INVOKE : Waiting.YIELD;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
