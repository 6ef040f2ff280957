package io.venation.frame.internal;

import io.venation.internal.JdkAccess;
import java.lang.reflect.Field;
import java.util.List;
import net.openhft.chronicle.core.Jvm;

/**
 * Checks the JVM flags that Agrona and Chronicle need. Without them, both libraries fail late and with long stack
 * traces. The page {@code docs/reference/jvm-flags.md} lists all flags, including those that only prevent
 * warnings or make kernels faster.
 */
public final class JvmFlags {
    private JvmFlags() {}

    /**
     * Checks the flags that Agrona needs. Each entry point of the library calls this before it uses Agrona.
     *
     * @throws IllegalStateException if flags are missing. The message is one line with the missing flags.
     */
    public static void require() {
        JdkAccess.requireForAgrona();
    }

    /**
     * Checks the flags that Agrona and Chronicle need, and the library Chronicle Bytes itself, which is an optional
     * dependency. The store calls this before it opens.
     *
     * @throws IllegalStateException if flags or the library are missing. The message is one line.
     */
    public static void requireForStore() {
        final List<String> missing = JdkAccess.missingForAgrona();
        try {
            addMissingForChronicle(missing);
        } catch (final NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "The store needs the library net.openhft:chronicle-bytes. Add it to the dependencies of your"
                            + " application; io.venation:bom manages its version",
                    e);
        }
        JdkAccess.refuse(missing);
    }

    private static void addMissingForChronicle(final List<String> missing) {
        JdkAccess.requireOpen("sun.nio.ch", Jvm.class, missing);
        JdkAccess.requireOpen(
                "java.lang.reflect", Jvm.class, missing); // with this, Chronicle opens all other members itself
        requireUnsafe(missing);
    }

    /** Tries a memory access method, because the default of the flag depends on the version of the JDK. */
    private static void requireUnsafe(final List<String> missing) {
        try {
            final Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            final Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
        } catch (final ClassNotFoundException e) {
            missing.add("--add-modules=jdk.unsupported");
        } catch (final ReflectiveOperationException e) {
            missing.add("--sun-misc-unsafe-memory-access=allow");
        }
    }
}
