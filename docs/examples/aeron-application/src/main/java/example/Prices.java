package example;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Both ends of the application's ordinary Aeron stream. It uses nothing of Venation. */
final class Prices implements FragmentHandler {
    private static final int STREAM_ID = 1;

    private final UnsafeBuffer price = new UnsafeBuffer(new byte[Long.BYTES]);
    private final Subscription subscription;
    private final Publication publication;
    private long sent;
    private long received;

    Prices(final Aeron aeron, final String channel) {
        subscription = aeron.addSubscription(channel, STREAM_ID);
        publication = aeron.addPublication(channel, STREAM_ID);
    }

    int doWork() {
        price.putLong(0, sent);
        final int accepted = publication.offer(price) > 0 ? 1 : 0;
        sent += accepted;
        return accepted + subscription.poll(this, 256);
    }

    @Override
    public void onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header) {
        if (buffer.getLong(offset) != received) {
            throw new IllegalStateException("price " + received + " is missing");
        }
        received++;
    }

    long received() {
        return received;
    }
}
