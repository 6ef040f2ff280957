package io.venation.aeron;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code recvmsg} on 64-bit Linux, because the JDK does not return the control messages of a datagram. The first use of this
 * class links the function on another thread. That takes longer than a socket buffer lasts. Any thread.
 */
final class ReceiveCall {
    private static final int MSG_DONTWAIT = 0x40;

    private static final CompletableFuture<Boolean> LINKED = CompletableFuture.supplyAsync(
            ReceiveCall::link,
            task -> Thread.ofPlatform().daemon().name("venation-linker").start(task));

    private static final class Handle {
        /** The pointer is a long, so that a call allocates nothing. */
        static final MethodHandle RECVMSG = Linker.nativeLinker()
                .downcallHandle(
                        Linker.nativeLinker().defaultLookup().findOrThrow("recvmsg"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT));
    }

    private ReceiveCall() {}

    /** Returns whether this system has the function with the layouts of {@link ReceiveBatch}, and lets Java call it. */
    static boolean isSupported() {
        return System.getProperty("os.name").equals("Linux")
                && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))
                && ReceiveCall.class.getModule().isNativeAccessEnabled();
    }

    /** Returns whether {@link #receive} can be called. Does not wait. */
    static boolean isLinked() {
        return LINKED.getNow(false);
    }

    private static boolean link() {
        try {
            return isSupported() && receive(-1, 0) < 0; // the first call links; no socket has this descriptor
        } catch (final RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(ReceiveCall.class).debug("cannot link recvmsg", e);
            return false;
        }
    }

    /** Fills the {@code msghdr} at an address. Returns the number of bytes, or -1 if it has received nothing. Does not wait. */
    static int receive(final int descriptor, final long headerAddress) {
        try {
            return (int) (long) Handle.RECVMSG.invokeExact(descriptor, headerAddress, MSG_DONTWAIT);
        } catch (final Throwable e) {
            throw new IllegalStateException("cannot call recvmsg", e);
        }
    }
}
