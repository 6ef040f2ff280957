package io.venation.overlay.internal;

/** Creates the parts of an {@link Overlay} that do not use its host. Tests plant bugs in subclasses. */
public class OverlayParts {
    private final Limits limits;

    public OverlayParts(final Limits limits) {
        this.limits = limits;
    }

    final Limits limits() {
        return limits;
    }

    LatticeRouter router(final Members members) {
        return new LatticeRouter(members);
    }

    OldMessages oldMessages(final Members members) {
        return new OldMessages(members, limits);
    }
}
