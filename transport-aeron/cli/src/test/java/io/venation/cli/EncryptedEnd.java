package io.venation.cli;

import io.venation.aeron.EncryptedReceiver;
import io.venation.aeron.EncryptedSender;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends one message on an encrypted stream, or prints the length of each one. It uses only the API of a1c51b39. Arguments: {@code send} or
 * {@code receive}, the keys, and the address.
 */
final class EncryptedEnd {
    static final int LENGTH = 1_000_000;

    private EncryptedEnd() {}

    public static void main(final String[] arguments) throws IOException {
        final KeyDirectory keys = new KeyDirectory(Path.of(arguments[1]));
        try (LatticePlane plane = LatticePlane.launch()) {
            if (arguments[0].equals("send")) {
                send(plane, keys, arguments[2]);
            } else {
                receive(plane, keys, arguments[2]);
            }
        }
    }

    private static void send(final LatticePlane plane, final KeyDirectory keys, final String address)
            throws IOException {
        try (EncryptedSender sender = EncryptedSender.connect(plane, keys, address)) {
            final MessagePublication publication = sender.addMessagePublication(1);
            while (publication.offer(new UnsafeBuffer(new byte[LENGTH]), 0, LENGTH) < 0) {
                sender.requireOpen();
            }
        }
    }

    private static void receive(final LatticePlane plane, final KeyDirectory keys, final String address)
            throws IOException {
        try (EncryptedReceiver receiver = EncryptedReceiver.listen(plane, keys, address)) {
            final MessageSubscription subscription = receiver.addMessageSubscription(1);
            System.err.println("listening");
            while (!plane.isClosed()) {
                subscription.poll((_, _, length, _) -> System.err.println("received " + length), 1);
                LockSupport.parkNanos(1_000_000);
            }
        }
    }
}
