package io.venation.frame.internal;

/**
 * Finds objects that are used by two threads although they belong to one. Use it in assertions, which cost nothing in
 * production:
 *
 * <pre>
 *   assert owner.check();
 * </pre>
 *
 * <p>The first call makes its thread the owner. An object can therefore be created by one thread and used by another. If
 * the owner has ended, the next caller takes over.
 */
public final class OwnerThread {
    private Thread owner;

    /** Starts without an owner. */
    public OwnerThread() {}

    /**
     * Returns whether the calling thread is the owner. If there is none, or it has ended, the calling thread becomes the
     * owner.
     *
     * @return false if the object belongs to another thread.
     */
    public boolean isCurrent() {
        final Thread current = Thread.currentThread();
        if (owner == null || !owner.isAlive()) {
            owner = current;
        }
        return owner == current;
    }

    /**
     * Does the same as {@link #isCurrent}, but fails with the names of both threads.
     *
     * @return true, for use in an assertion.
     * @throws AssertionError if the object belongs to another thread.
     */
    public boolean check() {
        if (!isCurrent()) {
            final String caller = Thread.currentThread().getName();
            throw new AssertionError("thread \"" + caller + "\" uses an object of thread \"" + owner.getName()
                    + "\". Use the object in one thread only");
        }
        return true;
    }

    /**
     * Removes the owner, so that another thread can take over. The caller must pass the object on safely, for example by
     * starting that thread.
     *
     * @return true, for use in an assertion.
     */
    public boolean release() {
        owner = null;
        return true;
    }
}
