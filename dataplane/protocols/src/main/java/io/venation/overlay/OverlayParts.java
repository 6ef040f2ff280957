package io.venation.overlay;

/** Creates the parts of an {@link Overlay} that do not use its host. Tests plant bugs in subclasses. */
class OverlayParts {
    private final Limits limits;

    OverlayParts(final Limits limits) {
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
