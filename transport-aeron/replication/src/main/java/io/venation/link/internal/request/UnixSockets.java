package io.venation.link.internal.request;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Refusals;
import io.venation.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Sends each request over a connection of its own to the socket {@code run/socket} of a stream. The command sends {@link Request#VERSION} and the
 * request. The site sends the answer, and ends its direction.
 */
public final class UnixSockets implements Requests {

    static Path socketOf(final Path directory) {
        return directory.resolve(Refusals.SERVICE).resolve("socket");
    }

    @Override
    public Listener listen(final Path directory, final Consumer<Call> receiver) throws IOException {
        return new SocketListener(socketOf(directory), receiver);
    }

    @Override
    public Optional<Reply> trySend(final Path directory, final Request request) throws IOException {
        final Path socket = socketOf(directory);
        if (!Files.exists(socket)) {
            return Optional.empty();
        }
        if (!Files.isWritable(socket)) {
            throw new StoreException(directory, "cannot be written by this user. Run the command as its owner");
        }
        final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try (ShortPath path = ShortPath.to(socket)) {
            channel.configureBlocking(false); // a suspended site accepts nothing
            try {
                if (channel.connect(UnixDomainSocketAddress.of(path.path()))) {
                    channel.write(ByteBuffer.wrap(Fields.encode(out -> {
                        out.writeByte(Request.VERSION);
                        request.write(out);
                    })));
                    return Optional.of(new SocketReply(channel));
                }
            } catch (final IOException _) {
                // The socket is that of a killed site, or its backlog is full.
            }
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        return Optional.empty();
    }

    private static final class SocketReply implements Reply {
        private final SocketChannel channel;
        private final ByteBuffer part = ByteBuffer.allocate(1_024);
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();

        SocketReply(final SocketChannel channel) {
            this.channel = channel;
        }

        @Override
        public Optional<Answer> poll() throws IOException {
            int count;
            while ((count = channel.read(part.clear())) > 0) {
                received.write(part.array(), 0, count);
            }
            return count == 0 ? Optional.empty() : Optional.of(Answer.read(Fields.decoder(received.toByteArray())));
        }

        @Override
        public void close() {
            CloseHelper.quietClose(channel);
        }
    }
}
