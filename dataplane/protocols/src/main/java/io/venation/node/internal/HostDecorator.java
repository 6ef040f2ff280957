package io.venation.node.internal;

import io.venation.receipt.Digest;
import java.util.random.RandomGenerator;

/** Passes all calls to another host. A subclass changes what a protocol sees, for example to plant a bug. */
public class HostDecorator implements Host {
    private final Host host;

    /**
     * Creates a host that behaves like another one.
     *
     * @param host the other one.
     */
    public HostDecorator(final Host host) {
        this.host = host;
    }

    @Override
    public Digest self() {
        return host.self();
    }

    @Override
    public long nanoTime() {
        return host.nanoTime();
    }

    @Override
    public long clockMs() {
        return host.clockMs();
    }

    @Override
    public RandomGenerator random() {
        return host.random();
    }

    @Override
    public void after(final long delayMs, final Runnable action) {
        host.after(delayMs, action);
    }

    @Override
    public void send(final Digest to, final Message message) {
        host.send(to, message);
    }

    @Override
    public void persist(final Message state, final Runnable onDurable) {
        host.persist(state, onDurable);
    }

    @Override
    public Signer signer() {
        return host.signer();
    }
}
