package io.venation.bench.internal.commit;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;

/**
 * Does only the unavoidable work of a commit: it writes into a zeroed file and forces it, and then lets a second site do the same. It
 * has one client, which sends at most the start of each message. A lost datagram ends the benchmark.
 */
final class Floor implements Committer {
    private static final int FILE_LENGTH = 4 << 20;
    private static final int MESSAGE_LIMIT = 1_400;
    private static final int TIMEOUT_MS = 60_000;

    private final FileChannel file;
    /** Null without a second site. */
    private final DatagramSocket socket;

    private final DatagramPacket reply = new DatagramPacket(new byte[Long.BYTES], Long.BYTES);
    private long offset;
    private long storedCount;

    /** Creates the file. The address of the second site can be null. */
    Floor(final Path path, final InetSocketAddress other) throws IOException {
        file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        StoreFiles.writeZeroes(file, 0, FILE_LENGTH);
        file.force(false);
        socket = other == null ? null : new DatagramSocket();
        if (socket != null) {
            socket.connect(other);
            socket.setSoTimeout(TIMEOUT_MS);
        }
    }

    /** Starts a thread that is the second site. */
    static void follow(final Path path, final InetSocketAddress address) throws IOException {
        final Floor own = new Floor(path, null);
        final DatagramSocket server = new DatagramSocket(address);
        Thread.ofPlatform().daemon().start(() -> {
            final DatagramPacket packet = new DatagramPacket(new byte[MESSAGE_LIMIT], MESSAGE_LIMIT);
            try (own;
                    server) {
                while (true) {
                    packet.setLength(MESSAGE_LIMIT);
                    server.receive(packet);
                    own.commit(packet.getData(), packet.getLength());
                    ByteBuffer.wrap(packet.getData()).putLong(own.storedCount);
                    packet.setLength(Long.BYTES);
                    server.send(packet);
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void commit(final byte[] message, final int length) throws IOException {
        offset = offset + length > FILE_LENGTH ? 0 : offset;
        StoreFiles.write(file, ByteBuffer.wrap(message, 0, length), offset);
        offset += length;
        file.force(false);
        if (socket == null) {
            storedCount++;
        } else {
            socket.send(new DatagramPacket(message, length));
            socket.receive(reply);
            storedCount = ByteBuffer.wrap(reply.getData()).getLong();
        }
    }

    @Override
    public Client newClient() {
        return message -> commit(message, Math.min(message.length, MESSAGE_LIMIT));
    }

    @Override
    public long storedCount() {
        return storedCount;
    }

    @Override
    public void close() throws IOException {
        CloseHelper.close(socket);
        file.close();
    }
}
