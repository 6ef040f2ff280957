package io.venation.closing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Closes the subjects of a contract, or the objects that they need, while other threads call them. A crash ends only this JVM. Arguments:
 * the class of the contract, and a folder.
 */
final class CloseRace {
    private static final int ROUND_COUNT = Integer.getInteger("venation.close.rounds", 4);

    /** Small buffers are left to the garbage collector. */
    private static final long DIRECT_LIMIT = 40 << 10;

    private CloseRace() {}

    public static void main(final String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((_, error) -> {
            error.printStackTrace(System.out);
            Runtime.getRuntime().halt(1); // the threads of an open subject could keep this JVM running
        });
        final CloseContract contract = Class.forName(arguments[0])
                .asSubclass(CloseContract.class)
                .getDeclaredConstructor()
                .newInstance();
        final Path folder = Path.of(arguments[1]);
        final Map<Subject, Long> keptLengths = new LinkedHashMap<>();
        for (final Subject subject : contract.subjects()) {
            if (!subject.toString().matches(System.getProperty("venation.close.subjects", ".*"))) {
                continue;
            }
            System.out.println(subject);
            final Leftovers leftovers = new Leftovers(folder);
            for (int round = 0; round < ROUND_COUNT; round++) {
                final Scene scene = subject.open(Files.createTempDirectory(folder, "race"));
                scene.race(round % 2 == 0 ? scene::closeSubject : scene::closeOwnersInTheWrongOrder);
                Scene.attempt(scene::closeSubject);
                scene.closeOwners();
            }
            System.gc(); // a store keeps its frames mapped for another thread until it is unreachable
            leftovers.assertNone();
            keptLengths.put(subject, keptLength(subject, Files.createTempDirectory(folder, "memory"), leftovers));
        }
        keptLengths.values().removeIf(length -> length <= DIRECT_LIMIT);
        assertEquals(Map.of(), keptLengths, "direct memory after the close");
    }

    private static long keptLength(final Subject subject, final Path folder, final Leftovers leftovers)
            throws Exception {
        final long before = directLength();
        final Scene scene = subject.open(folder);
        scene.closeSubject();
        scene.closeOwners();
        leftovers.assertNone();
        try {
            return directLength() - before - scene.foreignLength();
        } finally {
            Reference.reachabilityFence(scene);
        }
    }

    /** Leaves out the idle buffers of the pool that all journals share. It grows whenever more threads use it at once than before. */
    private static long directLength() throws ReflectiveOperationException {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getTotalCapacity)
                        .sum()
                - pooledLength();
    }

    private static long pooledLength() throws ReflectiveOperationException {
        final Class<?> scratch = Class.forName("io.venation.journal.internal.Scratch");
        long length = 0;
        for (final Object idle : (Iterable<?>) read(scratch, "FREE", null)) {
            length += ((ByteBuffer) read(scratch, "data", idle)).capacity();
            length += ((ByteBuffer) read(scratch, "entries", idle)).capacity();
        }
        return length;
    }

    private static Object read(final Class<?> type, final String name, final Object owner)
            throws ReflectiveOperationException {
        final Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
