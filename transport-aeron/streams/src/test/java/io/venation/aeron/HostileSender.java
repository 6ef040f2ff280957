package io.venation.aeron;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends datagrams of Aeron's protocol from its own address. Each header field can have any value. One thread. */
final class HostileSender implements AutoCloseable {
    static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int DATAGRAM_LIMIT = 65_507;

    private final DatagramChannel channel;
    private final InetSocketAddress target;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(DATAGRAM_LIMIT);
    private final DataHeaderFlyweight data = new DataHeaderFlyweight(bytes);
    private final SetupFlyweight setup = new SetupFlyweight(bytes);

    int streamId;
    int sessionId = 0x0bad;
    int initialTermId = 7;
    int termId = initialTermId;
    int termLength = TestStream.TERM_LENGTH;
    int mtuLength = Profile.current().loopbackMtu();

    /** The buffer of the next datagram. */
    final UnsafeBuffer datagram = new UnsafeBuffer(bytes);

    HostileSender(final String host, final InetSocketAddress target, final int streamId) throws IOException {
        this.target = target;
        this.streamId = streamId;
        channel = DatagramChannel.open().bind(new InetSocketAddress(host, 0));
    }

    /** Announces the session. */
    void setup() throws IOException {
        setup(0);
    }

    void setup(final int termOffset) throws IOException {
        setup.version(HeaderFlyweight.CURRENT_VERSION)
                .flags((short) 0)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        setup.termOffset(termOffset)
                .sessionId(sessionId)
                .streamId(streamId)
                .initialTermId(initialTermId)
                .activeTermId(termId)
                .termLength(termLength)
                .mtuLength(mtuLength)
                .ttl(0);
        send(SetupFlyweight.HEADER_LENGTH);
    }

    /** Waits for the number that a receiver without keys wants back. */
    long challenge() throws IOException {
        return new RttMeasurementFlyweight(receive(HeaderFlyweight.HDR_TYPE_RTTM)).echoTimestampNs();
    }

    void answer(final long number) throws IOException {
        final RttMeasurementFlyweight answer = new RttMeasurementFlyweight(bytes);
        answer.version(HeaderFlyweight.CURRENT_VERSION)
                .flags((short) 0)
                .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
                .frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
        answer.sessionId(sessionId).streamId(streamId).echoTimestampNs(number);
        send(RttMeasurementFlyweight.HEADER_LENGTH);
    }

    /** Writes a header into the datagram. It need not match the data that follows. */
    void header(final int datagramOffset, final int type, final int frameLength, final int termOffset) {
        data.wrap(datagram, datagramOffset, HEADER_LENGTH);
        data.version(HeaderFlyweight.CURRENT_VERSION)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(type)
                .frameLength(frameLength);
        data.termOffset(termOffset)
                .sessionId(sessionId)
                .streamId(streamId)
                .termId(termId)
                .reservedValue(0);
    }

    /** Sends one whole message. */
    void message(final int termOffset, final DirectBuffer message) throws IOException {
        header(0, HeaderFlyweight.HDR_TYPE_DATA, HEADER_LENGTH + message.capacity(), termOffset);
        datagram.putBytes(HEADER_LENGTH, message, 0, message.capacity());
        send(HEADER_LENGTH + message.capacity());
    }

    /** Sends the first bytes of the datagram. */
    void send(final int length) throws IOException {
        channel.send(bytes.clear().limit(length), target);
    }

    /** Waits for the next answer of the receiver that has this type, and returns it. */
    UnsafeBuffer receive(final int type) throws IOException {
        final ByteBuffer answer = ByteBuffer.allocate(DATAGRAM_LIMIT);
        final UnsafeBuffer message = new UnsafeBuffer(answer);
        do {
            channel.receive(answer.clear());
        } while (FrameDescriptor.frameType(message, 0) != type);
        return message;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
