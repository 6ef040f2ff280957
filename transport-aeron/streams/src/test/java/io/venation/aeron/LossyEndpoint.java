package io.venation.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.agrona.concurrent.status.AtomicCounter;

/** Makes a stock driver lose each 20th datagram of data. */
final class LossyEndpoint extends SendChannelEndpoint {
    private int count;

    private LossyEndpoint(final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context) {
        super(channel, status, context);
    }

    static MediaDriver launchDriver(final Path directory) {
        return MediaDriver.launch(StockAeron.driver(directory).sendChannelEndpointSupplier(LossyEndpoint::new));
    }

    @Override
    public int send(final ByteBuffer buffer) {
        return buffer.remaining() >= StockAeron.LENGTH && ++count % 20 == 0 ? buffer.remaining() : super.send(buffer);
    }
}
