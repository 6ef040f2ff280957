package io.venation.security;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Searches the output of each test class, and of the commands that it runs, for secrets: the keys below its fields with {@link TempDir},
 * and the keys and passwords that it has {@linkplain #add added}. JUnit loads this extension for all classes.
 */
public final class Secrets implements AfterEachCallback, AfterAllCallback {
    /** Levels of directories in which keys are found. */
    private static final int DEPTH_LIMIT = 5;
    /** Bytes of the output of a command that are searched again at the end, when all keys are known. The rest is searched only once. */
    private static final int KEPT_LIMIT = 1 << 20;
    /** Bytes that Base64 encodes together. */
    private static final int BASE64_GROUP = 3;

    /** The secrets of the current class, as text in which each character is a byte. */
    private static final Set<String> FORMS = ConcurrentHashMap.newKeySet();

    private static final ByteArrayOutputStream OUTPUT = new ByteArrayOutputStream();

    static {
        System.setOut(recorded(System.out));
        System.setErr(recorded(System.err));
    }

    private static PrintStream recorded(final PrintStream stream) {
        return new PrintStream(
                new OutputStream() {
                    @Override
                    public void write(final int value) {
                        write(new byte[] {(byte) value}, 0, 1);
                    }

                    @Override
                    public void write(final byte[] bytes, final int offset, final int length) {
                        OUTPUT.write(bytes, offset, length);
                        stream.write(bytes, offset, length);
                    }

                    @Override
                    public void flush() {
                        stream.flush();
                    }
                },
                true);
    }

    /** Adds a secret that must not appear in any output, neither as it is nor as numbers, hexadecimal or Base64. */
    public static void add(final byte[] secret) {
        FORMS.add(new String(secret, StandardCharsets.ISO_8859_1));
        FORMS.add(Arrays.toString(secret).replaceAll("[\\[\\]]", ""));
        FORMS.add(HexFormat.of().formatHex(secret));
        FORMS.add(HexFormat.of().withUpperCase().formatHex(secret));
        for (int start = 0; start < BASE64_GROUP; start++) { // other bytes can be before the secret
            final int end = secret.length - (secret.length - start) % BASE64_GROUP;
            FORMS.add(Base64.getEncoder().encodeToString(Arrays.copyOfRange(secret, start, end)));
        }
    }

    /** Adds the private key of a node. */
    public static void add(final KeyDirectory keys) throws IOException {
        add(keys.key());
    }

    private static void add(final NodeKey key) {
        final byte[] encoded = key.privateKey().getEncoded();
        add(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
    }

    /** Searches the output of a command, now and at the end of the class. */
    public static void search(final byte[] output) {
        requireNone(output);
        OUTPUT.write(output, 0, Math.min(output.length, KEPT_LIMIT));
    }

    /** Adds the keys below a directory, unless they are damaged or have a password. */
    static void addKeysIn(final Path folder) throws IOException {
        Files.walkFileTree(folder, Set.of(), DEPTH_LIMIT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && file.endsWith("key.p12")) {
                    try {
                        add(NodeKey.read(Files.readAllBytes(file), new char[0]));
                    } catch (final IOException e) {
                        // the test must add this key itself
                    }
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(final Path file, final IOException e) {
                return FileVisitResult.CONTINUE; // a test has taken the permission, or a process has deleted the file
            }

            @Override
            public FileVisitResult postVisitDirectory(final Path directory, final IOException e) {
                return FileVisitResult.CONTINUE;
            }
        });
    }

    @Override
    public void afterEach(final ExtensionContext context) throws IOException {
        for (final Path folder : AnnotationSupport.findAnnotatedFieldValues(
                context.getRequiredTestInstance(), TempDir.class, Path.class)) {
            addKeysIn(folder);
        }
    }

    /** Fails if an output contains a secret. */
    static void requireNone(final byte[] output) {
        if (!FORMS.isEmpty()) {
            final String text = new String(output, StandardCharsets.ISO_8859_1);
            if (FORMS.stream().anyMatch(text::contains)) {
                throw new AssertionError("a secret is in this output: " + text);
            }
        }
    }

    @Override
    public void afterAll(final ExtensionContext context) throws IOException {
        try {
            for (final Path folder : AnnotationSupport.findAnnotatedFieldValues(
                    context.getRequiredTestClass(), TempDir.class, Path.class)) {
                addKeysIn(folder);
            }
            requireNone(OUTPUT.toByteArray());
        } finally {
            OUTPUT.reset();
            FORMS.clear();
        }
    }
}
