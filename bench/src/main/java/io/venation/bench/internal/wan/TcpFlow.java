package io.venation.bench.internal.wan;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * Sends zeros over TCP, for comparison: {@code TcpFlow receive HOST PORT} and {@code TcpFlow send HOST PORT BYTES}.
 *
 * <p>The receiver prints the time and the number of bytes received so far, several times a second. The sender prints its
 * seconds from the connection request until the receiver has everything.
 */
final class TcpFlow {
    private static final int BUFFER_LENGTH = 1 << 18;
    private static final long REPORT_INTERVAL_NS = 50_000_000;

    /**
     * Contains a line of the receiver's output.
     *
     * @param timeNs    of {@link System#nanoTime()}, which all processes of a Linux machine share.
     * @param byteCount bytes received so far.
     */
    record Report(long timeNs, long byteCount) {
        static Report parse(final String line) {
            final String[] words = line.split(" ");
            return new Report(Long.parseLong(words[0]), Long.parseLong(words[1]));
        }

        @Override
        public String toString() {
            return timeNs + " " + byteCount;
        }
    }

    private TcpFlow() {}

    /**
     * Runs one end.
     *
     * @param args see above.
     * @throws IOException if the connection fails.
     */
    public static void main(final String[] args) throws IOException {
        final InetSocketAddress address = new InetSocketAddress(args[1], Integer.parseInt(args[2]));
        if (args[0].equals("receive")) {
            receive(address);
        } else {
            send(address, Long.parseLong(args[3]));
        }
    }

    private static void receive(final InetSocketAddress address) throws IOException {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(address)) {
            System.err.println("receiving");
            try (SocketChannel channel = server.accept()) {
                long byteCount = 0;
                long reportNs = System.nanoTime();
                for (int count = 0; count >= 0; count = channel.read(buffer.clear())) {
                    byteCount += count;
                    final long nowNs = System.nanoTime();
                    if (nowNs - reportNs >= 0) {
                        reportNs = nowNs + REPORT_INTERVAL_NS;
                        System.out.println(new Report(nowNs, byteCount));
                    }
                }
                channel.write(buffer.clear().limit(1));
            }
        }
    }

    private static void send(final InetSocketAddress address, final long byteCount) throws IOException {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
        final long startNs = System.nanoTime();
        try (SocketChannel channel = SocketChannel.open(address)) {
            for (long left = byteCount; left > 0; ) {
                left -= channel.write(buffer.clear().limit((int) Math.min(left, BUFFER_LENGTH)));
            }
            channel.shutdownOutput();
            if (channel.read(buffer.clear()) != 1) {
                throw new IOException("the receiver has closed the connection");
            }
        }
        System.out.println((System.nanoTime() - startNs) / 1e9);
    }
}
