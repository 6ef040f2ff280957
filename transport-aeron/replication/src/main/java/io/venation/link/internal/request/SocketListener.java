package io.venation.link.internal.request;

import io.venation.internal.PrivateFiles;
import io.venation.journal.internal.Fields;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Accepts the requests for one stream. Only a user who may write the journal can connect, because the socket has the owner and the mode of
 * the lock beside it. Each connection has a virtual thread until its request is complete, so a stopped command delays no other.
 */
final class SocketListener implements Requests.Listener {
    private static final int BACKLOG = 64;

    private final Path socket;
    private final Consumer<Call> receiver;
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Object fileKey;

    SocketListener(final Path socket, final Consumer<Call> receiver) throws IOException {
        this.socket = socket;
        this.receiver = receiver;
        final Path pending =
                socket.resolveSibling("socket.new"); // so that no command connects before the socket is ready
        try (ShortPath path = ShortPath.to(pending)) {
            Files.deleteIfExists(pending);
            server.bind(UnixDomainSocketAddress.of(path.path()), BACKLOG);
            restrict(pending, socket.resolveSibling(StoreLock.NAME));
            fileKey = StoreFiles.fileKey(pending);
            Files.move(pending, socket, StandardCopyOption.ATOMIC_MOVE);
        } catch (final IOException e) {
            server.close();
            throw e;
        }
        Thread.ofVirtual().name("venation-link-requests").start(this::accept);
    }

    /** The socket has begun with the mode of the umask, so its earlier connections do not count. */
    private void restrict(final Path pending, final Path lock) throws IOException {
        Files.setPosixFilePermissions(pending, Files.getPosixFilePermissions(lock));
        PrivateFiles.keepOwner(pending, lock);
        server.configureBlocking(false);
        for (SocketChannel early = server.accept(); early != null; early = server.accept()) {
            early.close();
        }
        server.configureBlocking(true);
    }

    private void accept() {
        try (server) {
            while (true) {
                final SocketChannel channel = server.accept();
                Thread.ofVirtual().name("venation-link-request").start(() -> receive(channel));
            }
        } catch (final IOException _) {
            // The site has closed this listener, or will replace it.
        }
    }

    private void receive(final SocketChannel channel) {
        try {
            final DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            if (in.readByte() != Request.VERSION) {
                send(
                        channel,
                        new Answer.Refused("is run by another release of Venation. Use the command of that release"));
                in.transferTo(OutputStream.nullOutputStream()); // a close with unread bytes would reset the connection
                channel.close();
                return;
            }
            final Request request = Request.read(in);
            channel.configureBlocking(false);
            receiver.accept(new SocketCall(request, channel));
            if (!server.isOpen()) { // the site can have ended its calls already
                channel.close();
            }
        } catch (final IOException _) {
            CloseHelper.quietClose(channel);
        }
    }

    /** An answer fits into the buffer of its socket. */
    private static void send(final SocketChannel channel, final Answer answer) throws IOException {
        channel.write(ByteBuffer.wrap(Fields.encode(answer::write)));
        channel.shutdownOutput();
    }

    @Override
    public boolean isInPlace() throws IOException {
        return server.isOpen() && hasFile();
    }

    private boolean hasFile() throws IOException {
        try {
            return Objects.equals(fileKey, StoreFiles.fileKey(socket));
        } catch (final NoSuchFileException _) {
            return false;
        }
    }

    @Override
    public void close() {
        try (server) {
            if (hasFile()) {
                Files.delete(socket);
            }
        } catch (final IOException _) {
            // The next site replaces the file.
        }
    }

    private record SocketCall(Request request, SocketChannel channel) implements Call {
        @Override
        public boolean isWithdrawn() {
            try {
                return channel.read(ByteBuffer.allocate(1)) != 0;
            } catch (final IOException _) {
                return true;
            }
        }

        @Override
        public void answer(final Answer answer) {
            try {
                send(channel, answer);
            } catch (final IOException _) {
                close();
            }
        }

        @Override
        public void close() {
            CloseHelper.quietClose(channel);
        }
    }
}
