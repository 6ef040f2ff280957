package io.venation.aeron.internal.socket;

import java.io.FileDescriptor;
import java.lang.reflect.Method;
import java.nio.channels.DatagramChannel;

/** Sets a socket option for which the JDK has no public method. Needs the package {@code sun.nio.ch} opened. Any thread. */
public final class RawSocketOption {
    private static volatile Methods methods;

    private record Methods(Method descriptor, Method setOption) {}

    private RawSocketOption() {}

    /** Returns the number of a socket for system calls. Throws as {@link #set} does. */
    public static int descriptor(final DatagramChannel channel) throws ReflectiveOperationException {
        return (int) Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(channel);
    }

    /**
     * Calls {@code setsockopt} with an integer.
     *
     * @throws ReflectiveOperationException if this JDK lacks the methods, or the system refuses the option.
     * @throws RuntimeException             if the package is not opened.
     */
    public static void set(final DatagramChannel channel, final int level, final int option, final int value)
            throws ReflectiveOperationException {
        if (methods == null) {
            final Method setOption = Class.forName("sun.nio.ch.Net")
                    .getDeclaredMethod(
                            "setIntOption0",
                            FileDescriptor.class,
                            boolean.class,
                            int.class,
                            int.class,
                            int.class,
                            boolean.class);
            setOption.setAccessible(true);
            methods = new Methods(Class.forName("sun.nio.ch.SelChImpl").getMethod("getFD"), setOption);
        }
        methods.setOption.invoke(null, methods.descriptor.invoke(channel), false, level, option, value, false);
    }
}
