package io.venation.link.internal.site;

/** Does the work of a {@link Group}. One thread. */
interface Ownership extends Group, AutoCloseable {
    /** For streams that each have their own original. */
    final class Separate implements Ownership {
        @Override
        public boolean mayBegin() {
            return false;
        }

        @Override
        public int doWork(final long nowNs) {
            return 0;
        }

        @Override
        public void close() {}
    }

    /** Returns whether this site is the owner, or is known to become the owner if it creates the first stream. */
    boolean mayBegin();

    /** Returns the work done. */
    int doWork(long nowNs);

    @Override
    void close();
}
