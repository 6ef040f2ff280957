package io.venation.security;

import io.venation.codec.security.EndEncoder;
import io.venation.codec.security.KeyNumbersEncoder;
import io.venation.codec.security.MessageHeaderEncoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;

/** Passes bytes of an attacker to the decoders of this package, for {@link io.venation.session.FuzzTest}. */
public final class HostileInput {
    private static final byte[] SECRET = {1, 2, 3};
    private static final InetSocketAddress SOURCE = new InetSocketAddress("127.0.0.1", 4_000);

    private final DatagramKeys serverKeys = new DatagramKeys();
    private final AtomicCounter refusals = new CountersManager(direct(4_096), direct(1_024)).newCounter("refusals");
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(65_504);
    private final byte[] genuine;
    private byte[] received;

    /** Connects a client and a server. Their keys are always the same. */
    public HostileInput() {
        final DatagramKeys clientKeys = new DatagramKeys();
        final DatagramPeer server = clientKeys.add(true);
        SharedSecret.connect(clientKeys, server, serverKeys, serverKeys.add(false), SECRET);
        final ByteBuffer encrypted = new DatagramCipher(clientKeys, true, _ -> null, () -> 0, refusals)
                .encrypt(ByteBuffer.allocateDirect(40), server);
        genuine = new byte[encrypted.remaining()];
        encrypted.get(genuine);
    }

    private static UnsafeBuffer direct(final int length) {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, 64));
    }

    /** Returns the only datagram that the client has sent. */
    public byte[] genuineDatagram() {
        return genuine.clone();
    }

    /** Receives a datagram, which must be dropped if the client has not sent it. */
    public void datagram(final byte[] datagram) {
        for (final boolean isSender : new boolean[] {true, false}) {
            received = datagram;
            final DatagramCipher cipher = new DatagramCipher(serverKeys, isSender, this::take, () -> 0, refusals);
            if (cipher.receive(buffer) != null && !Arrays.equals(datagram, genuine)) {
                throw new AssertionError("accepted a forged datagram");
            }
        }
    }

    private InetSocketAddress take(final ByteBuffer target) {
        target.clear();
        if (received == null) {
            return null;
        }
        target.put(received, 0, Math.min(received.length, target.capacity()));
        received = null;
        return SOURCE;
    }

    /** Returns all messages of a connection that ends with a reason. */
    public static byte[] genuineConnection() {
        final UnsafeBuffer messages = new UnsafeBuffer(new byte[256]);
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final KeyNumbersEncoder numbers = new KeyNumbersEncoder()
                .wrapAndApplyHeader(messages, Short.BYTES, header)
                .clientId(-5)
                .sender(7)
                .receiver(8);
        messages.putShort(0, (short) (numbers.limit() - Short.BYTES), ByteOrder.LITTLE_ENDIAN);
        final int endOffset = numbers.limit() + Short.BYTES;
        final EndEncoder end =
                new EndEncoder().wrapAndApplyHeader(messages, endOffset, header).putReason(new byte[] {'o', 'k'}, 0, 2);
        messages.putShort(numbers.limit(), (short) (end.limit() - endOffset), ByteOrder.LITTLE_ENDIAN);
        return Arrays.copyOf(messages.byteArray(), end.limit());
    }

    /** Reads the messages of a TLS connection. An invalid one may only cause an {@code IOException}. */
    public static void connection(final byte[] messages) {
        final ConnectionInput input = new ConnectionInput(new ByteArrayInputStream(messages), () -> 0);
        try {
            input.readGreeting();
            input.readEnd(new RecordedConnection());
        } catch (final IOException e) {
            // the connection ends
        }
    }
}
