package io.venation.cli.internal.process;

/** Watches the process that has started this one with {@link ChildJvm}. */
public final class ParentProcess {
    /** System property: id of the process without which a child has no purpose. */
    public static final String PROPERTY = "venation.parent";

    private ParentProcess() {}

    /** Returns whether this is a child, and its parent is gone. A killed parent cannot end its children. */
    public static boolean isOrphan() {
        final Long parent = Long.getLong(PROPERTY);
        return parent != null
                && ProcessHandle.of(parent).filter(ProcessHandle::isAlive).isEmpty();
    }
}
