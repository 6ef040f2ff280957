package io.venation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls the public constructors and static methods of the library in a JVM that lacks the flag for Agrona. */
@Tag("slow")
@Timeout(180)
final class MissingFlagTest {
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    @Test
    void shouldNameTheFlagAtEachEntryPoint(@TempDir final Path folder) throws Exception {
        final Path journal = folder.resolve("orders");
        try (LinkMessageWriter writer = LinkMessageWriter.open(journal, new Acknowledgement.Durable(), Retention.ALL)) {
            writer.offer(new UnsafeBuffer(new byte[1]), 0, 1);
        }
        final Process process = new ProcessBuilder(
                        TestJvm.java().getFirst(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dvenation.kernel=scalar", // only one class loader can have the native library
                        "-cp",
                        CLASS_PATH,
                        Caller.class.getName(),
                        journal.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        try {
            final List<String> lines = process.inputReader().lines().toList();
            assertEquals(0, process.waitFor(), lines::toString);
            assertEquals(
                    "",
                    String.join(
                            "\n",
                            lines.stream()
                                    .filter(line -> line.startsWith("unclear"))
                                    .toList()));
            for (final String entry : List.of("LinkMessageReader.open", "LinkMessageWriter.open", "MessageRing(")) {
                assertTrue(lines.stream().anyMatch(line -> line.startsWith("named") && line.contains(entry)), entry);
            }
        } finally {
            process.destroyForcibly();
        }
    }

    /** Uses no class of the library itself, because it loads them anew after each error of an initializer. */
    static final class Caller {
        private static final String TYPES =
                ".*io/venation/(frame|seal|receipt|ring|message|journal|store|link|log|file|merkle|object|tree|snapshot|replica)/[A-Z]\\w*\\.class";

        private final List<URL> urls = new ArrayList<>();
        private ClassLoader loader;
        private Path journal;

        void main(final String[] args) throws Exception {
            final List<String> names = new ArrayList<>();
            for (final String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
                final Path path = Path.of(entry);
                urls.add(path.toUri().toURL());
                if (Files.exists(path) && !entry.contains("test-classes")) {
                    final Path root = Files.isDirectory(path)
                            ? path
                            : FileSystems.newFileSystem(path).getPath("/");
                    try (Stream<Path> files = Files.walk(root)) {
                        files.map(file -> root.relativize(file).toString())
                                .filter(file -> file.matches(TYPES))
                                .forEach(file ->
                                        names.add(file.replace(".class", "").replace('/', '.')));
                    }
                }
            }
            reload();
            for (final String name : names) {
                for (int i = 0; i < entryPoints(name).size(); i++) {
                    journal = Path.of(args[0]);
                    call(entryPoints(name).get(i));
                    journal = Files.createTempDirectory(journal.getParent(), "empty");
                    call(entryPoints(name).get(i));
                }
            }
            System.exit(0);
        }

        private void reload() {
            loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        }

        /** A caller that has a buffer of Agrona has passed its check already. */
        private List<Executable> entryPoints(final String name) throws ClassNotFoundException {
            final Class<?> type = Class.forName(name, false, loader);
            return Stream.<Executable>concat(
                            Stream.of(type.getConstructors()),
                            Stream.of(type.getMethods()).filter(method -> Modifier.isStatic(method.getModifiers())))
                    .filter(entry -> Modifier.isPublic(type.getModifiers())
                            && !entry.toString().matches(".*\\(.*(org\\.agrona\\..*Buffer|io\\.aeron).*"))
                    .sorted(Comparator.comparing(Executable::toString))
                    .toList();
        }

        private void call(final Executable entry) throws Exception {
            Throwable error = null;
            try {
                final List<Object> values = new ArrayList<>();
                for (final Class<?> type : entry.getParameterTypes()) {
                    values.add(value(type));
                }
                final Object result = entry instanceof Method method
                        ? method.invoke(null, values.toArray())
                        : ((Constructor<?>) entry).newInstance(values.toArray());
                if (result instanceof AutoCloseable closeable) {
                    closeable.close();
                }
            } catch (final InvocationTargetException e) {
                error = e.getCause();
            } catch (final LinkageError | InstantiationException e) {
                error = e;
            }
            final StringBuilder causes = new StringBuilder();
            for (Throwable cause = error; cause != null; cause = cause.getCause()) {
                causes.append(cause).append(' ');
            }
            if (causes.toString().contains("--add-opens=java.base/jdk.internal.misc")) {
                System.out.println("named: " + entry);
            } else if (error instanceof LinkageError || causes.toString().contains("jdk.internal.misc")) {
                System.out.println("unclear: " + entry + ": " + causes);
            }
            if (error instanceof LinkageError || causes.toString().contains("IllegalAccessError")) {
                reload();
            }
        }

        private Object value(final Class<?> type) throws Exception {
            return switch (type.getSimpleName()) {
                case "Path" -> journal;
                case "String" -> "orders";
                case "int" -> 1 << 16;
                case "long", "short", "byte", "double" -> (byte) 0;
                case "boolean" -> false;
                case "byte[]" -> new byte[32];
                case "FrameKernels" ->
                    loader.loadClass("io.venation.hashing.Kernels")
                            .getMethod("select")
                            .invoke(null);
                default -> type.getName().startsWith("java.") ? null : example(type);
            };
        }

        private Object example(final Class<?> type) throws Exception {
            if (type.isSealed()) {
                final Constructor<?> first = type.getPermittedSubclasses()[0].getConstructors()[0];
                return first.getParameterCount() == 0 ? first.newInstance() : null;
            }
            if (type.isInterface()) {
                return Proxy.newProxyInstance(
                        loader,
                        new Class<?>[] {type},
                        (_, method, _) -> method.getReturnType() == long.class ? 0L : null);
            }
            for (final Field field : type.getFields()) {
                if (Modifier.isStatic(field.getModifiers()) && field.getType() == type) {
                    return field.get(null);
                }
            }
            return null;
        }
    }
}
