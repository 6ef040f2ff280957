package io.venation.aeron.internal.socket;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntSupplier;
import org.agrona.BufferUtil;

/**
 * Asks Linux for the owner of one socket, see sock_diag(7). The kernel finds it as it would for a packet, so wildcard and IPv4-mapped
 * addresses need no code here. A lookup takes two system calls and allocates nothing. Any thread.
 *
 * <pre>
 * request  0 nlmsghdr   16 family, protocol   20 states   24 two ports   28, 44 two addresses   60 interface   64 cookie   72
 * reply    0 nlmsghdr   16 family, state      20 ports, addresses, timers and queues            80 user        84 inode    88
 * </pre>
 */
final class SocketDiag implements SocketOwners {
    private static final int REQUEST_LENGTH = 72;
    private static final int REPLY_LENGTH = 88;
    private static final int TYPE_OFFSET = 4;
    private static final int STATE_OFFSET = 17;
    private static final int USER_OFFSET = 80;
    private static final int INODE_OFFSET = 84;
    private static final int ADDRESS_LENGTH = 16;

    private static final byte AF_INET = 2;
    private static final byte AF_INET6 = 10;
    private static final byte IPPROTO_TCP = 6;
    private static final byte IPPROTO_UDP = 17;
    private static final byte TCP_LISTEN = 10;
    private static final short SOCK_DIAG_BY_FAMILY = 20;
    private static final short NLM_F_REQUEST = 1;
    private static final int AF_NETLINK = 16;
    private static final int NETLINK_SOCK_DIAG = 4;
    /** SOCK_DGRAM, SOCK_NONBLOCK and SOCK_CLOEXEC. The kernel answers during the request. */
    private static final int SOCKET_TYPE = 2 | 04000 | 02000000;

    private static final int LOOPBACK_INDEX = 1;

    /** All functions share one handle, because each further one delays the start. A function ignores surplus arguments. */
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(
                    ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));

    static final SocketDiag INSTANCE = new SocketDiag();

    private final MemorySegment socket = function("socket");
    private final MemorySegment write = function("write");
    private final MemorySegment read = function("read");
    private final ByteBuffer message = ByteBuffer.allocateDirect(REPLY_LENGTH).order(ByteOrder.nativeOrder());
    private final int self = call(function("geteuid"), 0, 0, 0);
    private final int unmapped = unmappedUser();
    /** Stays open until the process ends. */
    private int descriptor = -1;

    private SocketDiag() {}

    @Override
    public int self() {
        return self;
    }

    @Override
    public IntSupplier lookup(final Transport transport, final InetSocketAddress local, final InetSocketAddress peer) {
        final boolean isTcp = transport == Transport.TCP;
        final InetSocketAddress first = isTcp ? peer : local; // the kernel swaps them for UDP
        final InetSocketAddress second = isTcp ? local : peer;
        final ByteBuffer request = ByteBuffer.allocate(REQUEST_LENGTH).order(ByteOrder.nativeOrder());
        request.putInt(REQUEST_LENGTH)
                .putShort(SOCK_DIAG_BY_FAMILY)
                .putShort(NLM_F_REQUEST)
                .putLong(0);
        request.put(peer.getAddress() instanceof Inet4Address ? AF_INET : AF_INET6)
                .put(isTcp ? IPPROTO_TCP : IPPROTO_UDP)
                .putShort((short) 0)
                .putInt(-1);
        request.order(ByteOrder.BIG_ENDIAN).putShort((short) first.getPort()).putShort((short) second.getPort());
        request.put(request.position(), first.getAddress().getAddress())
                .put(request.position() + ADDRESS_LENGTH, second.getAddress().getAddress())
                .position(request.position() + 2 * ADDRESS_LENGTH);
        request.order(ByteOrder.nativeOrder()).putInt(LOOPBACK_INDEX).putLong(-1);
        return () -> ask(request.array());
    }

    private synchronized int ask(final byte[] request) {
        if (descriptor < 0) {
            descriptor = call(socket, AF_NETLINK, SOCKET_TYPE, NETLINK_SOCK_DIAG);
        }
        final long address = BufferUtil.address(message.put(0, request));
        // The rest of a longer reply is discarded.
        if (call(write, descriptor, address, REQUEST_LENGTH) != REQUEST_LENGTH
                || call(read, descriptor, address, REPLY_LENGTH) != REPLY_LENGTH
                || message.getShort(TYPE_OFFSET) != SOCK_DIAG_BY_FAMILY) {
            return NONE;
        }
        // A closed connection has no inode, and appears to be root's. If it has vanished, the kernel finds a listener.
        final boolean isPeer = message.getInt(INODE_OFFSET) != 0 && message.get(STATE_OFFSET) != TCP_LISTEN;
        return isPeer && message.getInt(USER_OFFSET) != unmapped ? message.getInt(USER_OFFSET) : NONE;
    }

    /** Returns the id that stands for all users outside this user namespace, or {@link #NONE} if there are none. */
    private static int unmappedUser() {
        try {
            return Files.readString(Path.of("/proc/self/uid_map")).contains(" 4294967295")
                    ? NONE
                    : Integer.parseInt(Files.readAllLines(Path.of("/proc/sys/kernel/overflowuid"))
                            .getFirst());
        } catch (final IOException _) {
            return Files.exists(Path.of("/proc/self/uid_map")) ? 65_534 : NONE; // a service can hide /proc/sys
        }
    }

    private static MemorySegment function(final String name) {
        return Linker.nativeLinker().defaultLookup().findOrThrow(name);
    }

    private static int call(final MemorySegment function, final long first, final long second, final long third) {
        try {
            return (int) CALL.invokeExact(function, first, second, third);
        } catch (final RuntimeException | Error e) {
            throw e;
        } catch (final Throwable e) {
            throw new AssertionError(e);
        }
    }
}
