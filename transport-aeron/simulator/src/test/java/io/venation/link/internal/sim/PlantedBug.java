package io.venation.link.internal.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.reflect.Constructor;
import java.util.Collections;
import java.util.EnumSet;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Loads the link again with another body for one method, so that the production code needs no switch for a bug. */
final class PlantedBug extends ClassLoader {
    private static final int SEED_COUNT = 2_000;

    /** They would stop some bugs before the audit, which must find them by their effects. */
    private static final Set<String> INVARIANTS = Set.of(
            "io.venation.link.internal.replica.GroupInvariants", "io.venation.link.internal.replica.StreamInvariants");

    private final String className;
    private final String method;
    private final Consumer<CodeBuilder> body;
    private boolean isPlanted;

    /** Returns the failure of a seed. Only types of the JDK pass between the two copies of the link. */
    record Runs(String lastKind) implements LongFunction<String> {
        @Override
        public String apply(final long seed) {
            return LinkSimulation.run(seed, kinds(lastKind), null).failure();
        }
    }

    private static Set<LinkFault> kinds(final String last) {
        return EnumSet.range(LinkFault.KILLS, LinkFault.valueOf(last));
    }

    /** A later kind of fault must not change the runs of a bug that does not need it. */
    private static String lastKind(final LinkFault... needed) {
        return Collections.max(EnumSet.of(LinkFault.OUTAGES, needed)).name();
    }

    /** Describes a bug. The method is its name, and the start of its descriptor. */
    PlantedBug(final String className, final String method, final Consumer<CodeBuilder> body) {
        super(PlantedBug.class.getClassLoader());
        this.className = className;
        this.method = method;
        this.body = body;
    }

    private static boolean hasAll(final long seed, final LinkFault... kinds) {
        try (LinkWorld world = new LinkWorld(seed, kinds(lastKind(kinds)), null)) {
            return Stream.of(kinds).allMatch(world::has);
        }
    }

    /**
     * Each change of the link can change its runs. So this method searches from the last known seed on, and prints a new one. It skips the
     * seeds that lack a needed kind of fault.
     */
    void assertFound(final long knownSeed, final String failure, final LinkFault... needed)
            throws ReflectiveOperationException {
        final Constructor<?> constructor = loadClass(Runs.class.getName()).getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        final LongFunction<?> runs = (LongFunction<?>) constructor.newInstance(lastKind(needed));
        loadClass(className);
        assertTrue(isPlanted, className + " has no method " + method);
        final PrimitiveIterator.OfLong seeds = LongStream.iterate(knownSeed, seed -> seed + 1)
                .filter(seed -> hasAll(seed, needed))
                .limit(SEED_COUNT)
                .iterator();
        while (seeds.hasNext()) {
            final long seed = seeds.nextLong();
            if (runs.apply(seed) instanceof final String found && found.contains(failure)) {
                assertNull(new Runs(lastKind(needed)).apply(seed), "without the bug");
                if (seed != knownSeed) {
                    System.out.println(method + ": seed " + seed);
                }
                return;
            }
        }
        fail("no run fails with: " + failure);
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolves) throws ClassNotFoundException {
        if (!name.startsWith("io.venation.link.") && !name.startsWith("io.venation.journal.")) {
            return super.loadClass(name, resolves);
        }
        final Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            byte[] bytes = in.readAllBytes();
            if (name.equals(className)) {
                bytes = plant(bytes, method, body.andThen(_ -> isPlanted = true));
            } else if (INVARIANTS.contains(name)) {
                bytes = plant(bytes, "check(", CodeBuilder::return_);
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (final IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] plant(final byte[] bytes, final String method, final Consumer<CodeBuilder> body) {
        return ClassFile.of().transformClass(ClassFile.of().parse(bytes), (builder, element) -> {
            if (element instanceof final MethodModel model
                    && (model.methodName().stringValue() + model.methodType().stringValue()).startsWith(method)) {
                builder.withMethodBody(
                        model.methodName(), model.methodType(), model.flags().flagsMask(), body);
            } else {
                builder.with(element);
            }
        });
    }
}
