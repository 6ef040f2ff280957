package io.venation.bench.internal.hosts;

import java.io.IOException;
import org.agrona.DirectBuffer;

/** One host's driver, with a subscription and a publication. One thread. */
interface End {
    int STREAM_ID = 1;
    int POLL_LIMIT = 256;
    /** An application that sleeps does so for this time, if it cannot wait for an event. */
    long SLEEP_NS = 1_000_000;

    /** Tells how an application waits. */
    enum Waiting {
        YIELD,
        SLEEP,
        /** It yields, and runs the driver itself. */
        INVOKE
    }

    /** Receives a message, which is valid only inside the call. */
    @FunctionalInterface
    interface Handler {
        void onMessage(DirectBuffer buffer, int offset, int length);
    }

    /** Opens the subscription at {@code HOST:PORT}. */
    void listen(String address, Handler handler) throws IOException;

    /** Opens the publication, and waits until it is connected. */
    void connect(String address) throws IOException;

    /** Opens a publication that so many receivers will join. The slowest one sets the rate. */
    void serve(String address, int receiverCount) throws IOException;

    /** Opens a subscription to the publication of {@link #serve}. */
    void join(String address, Handler handler) throws IOException;

    /** Waits until all receivers have joined. */
    void awaitReceivers() throws InterruptedException;

    /** Returns a negative number if the caller must repeat the offer. */
    long offer(DirectBuffer buffer, int offset, int length);

    /** Returns 0 if nothing has arrived. With {@link Waiting#SLEEP}, it sleeps first. */
    int poll() throws InterruptedException;

    /** Runs the driver, if the application has to. */
    void invoke();
}
