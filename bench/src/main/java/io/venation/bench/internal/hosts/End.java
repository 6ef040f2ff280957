package io.venation.bench.internal.hosts;

import java.io.IOException;
import java.util.List;
import org.agrona.DirectBuffer;

/** One host's driver, with a subscription and a publication. One thread. */
interface End {
    int STREAM_ID = 1;
    int POLL_LIMIT = 256;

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
    void connect(List<String> receivers) throws IOException;

    /** Returns a negative number if the caller must repeat the offer. */
    long offer(DirectBuffer buffer, int offset, int length);

    int poll();

    /** Runs the driver, if the application has to. */
    void invoke();
}
