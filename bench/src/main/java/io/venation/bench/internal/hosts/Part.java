package io.venation.bench.internal.hosts;

import io.venation.bench.internal.hosts.End.Waiting;
import java.util.List;
import java.util.Locale;

/** The parts of {@code bench hosts}. */
enum Part {
    ROUND_TRIP("the applications yield"),
    SLEEP("Venation's applications sleep in poll, and Aeron's yield"),
    INVOKED("the applications run the drivers"),
    DELAY("one way, from the planned time"),
    RATE("full load"),
    FAN_OUT("four receivers, processor time of the sender for a message"),
    IPC("");

    final String setting;

    Part(final String setting) {
        this.setting = setting;
    }

    List<Load> loads() {
        return switch (this) {
            case ROUND_TRIP, SLEEP, INVOKED -> List.of(Load.LONE);
            case DELAY -> List.of(Load.planned(10_000), Load.planned(100_000), Load.planned(500_000));
            case RATE, FAN_OUT -> List.of(Load.full(100), Load.full(1_000));
            case IPC -> List.of(Load.full(1_000));
        };
    }

    Waiting waiting(final boolean isAeron) {
        return switch (this) {
            case ROUND_TRIP, DELAY, RATE, IPC -> Waiting.YIELD;
            case SLEEP -> isAeron ? Waiting.YIELD : Waiting.SLEEP;
            case INVOKED -> Waiting.INVOKE;
            case FAN_OUT -> Waiting.SLEEP;
        };
    }

    /** Returns whether the part uses only methods that each release has. */
    boolean takesOtherBuild() {
        return this != SLEEP && this != FAN_OUT;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
