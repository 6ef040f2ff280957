package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.TestJvm;
import io.venation.link.HostileSigner;
import io.venation.security.internal.HostileInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Passes the bytes of attackers to the decoders of datagrams, connections, sessions, messages and statements. Each build replays the inputs in {@code src/test/corpus}.
 * With {@code -Plong}, Jazzer searches for inputs that reach other code or fail, and adds them to the corpus.
 *
 * <p>{@link #main} adds recorded conversations to the corpus, for example after a change of a schema.
 */
public final class FuzzTest {
    private static final String FOLDER_PROPERTY = "venation.fuzz.folder";
    private static final Path CORPUS =
            Path.of(System.getProperty("venation.root"), "transport-aeron/replication/src/test/corpus");

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    /** A decoder. Its inputs are in a directory with its name. */
    enum Decoder {
        /** Header and tag of datagrams, from anybody. */
        DATAGRAMS {
            @Override
            Target open(final Path folder) {
                return new HostileInput()::datagram;
            }
        },
        /** Messages of a TLS connection, from a trusted machine that was taken over. */
        CONNECTIONS {
            @Override
            Target open(final Path folder) {
                return HostileInput::connection;
            }
        },
        /** Control messages of all protocols, from such a machine. */
        SESSIONS {
            @Override
            Target open(final Path folder) throws IOException {
                return new HostilePeer(folder);
            }
        },
        /** Messages in frames, from such a machine. */
        MESSAGES {
            @Override
            Target open(final Path folder) {
                return new HostileMessages()::decode;
            }
        },
        /** Signed statements about a journal, from such a machine. */
        STATEMENTS {
            @Override
            Target open(final Path folder) throws IOException {
                final HostileSigner signer = new HostileSigner(folder);
                return new Target() {
                    @Override
                    public void accept(final byte[] input) throws IOException {
                        signer.send(input);
                    }

                    @Override
                    public void close() {
                        signer.close();
                    }
                };
            }
        };

        abstract Target open(Path folder) throws IOException;

        private Path corpus() {
            return CORPUS.resolve(name().toLowerCase(Locale.ROOT));
        }
    }

    /** Receives inputs, and throws if one of them has found a defect. */
    @FunctionalInterface
    interface Target extends AutoCloseable {
        void accept(byte[] input) throws IOException;

        @Override
        default void close() {}
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldSurviveTheCorpus(final Decoder decoder) throws Exception {
        try (Target target = decoder.open(folder);
                Stream<Path> files = Files.list(decoder.corpus())) {
            final List<Path> inputs = files.sorted().toList();
            assertTrue(inputs.size() > 1, "the corpus is empty");
            for (final Path input : inputs) {
                try {
                    target.accept(Files.readAllBytes(input));
                } catch (final Throwable e) {
                    throw new AssertionError(input.toString(), e);
                }
            }
        }
    }

    @Test
    void shouldDeliverTheGenuineMessagesOfTheCorpus() throws IOException {
        for (final String name : List.of("short", "long", "stored-block", "compressed-block")) {
            assertEquals(
                    2,
                    new HostileMessages()
                            .decode(Files.readAllBytes(Decoder.MESSAGES.corpus().resolve(name))));
        }
    }

    /** If the journal refused the genuine input, the fuzzer would reach little code. */
    @Test
    void shouldReachTheProofsWithGenuineStatements() throws IOException {
        try (HostileSigner signer = new HostileSigner(folder)) {
            assertEquals(0, signer.send(new byte[0]));
            assertEquals(
                    7,
                    signer.send(Files.readAllBytes(Decoder.STATEMENTS.corpus().resolve("genuine"))));
        }
    }

    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = "venation.fuzz.seconds", matches = "\\d+")
    void shouldSurviveNewInputs(final Decoder decoder) throws Exception {
        final Path found = Files.createDirectory(folder.resolve("found"));
        jazzer(decoder, "-max_total_time=" + System.getProperty("venation.fuzz.seconds"), found, decoder.corpus());
        final String merged = jazzer(decoder, "-merge=1", decoder.corpus(), found);
        assertTrue(merged.contains(" in 1 attempt"), merged); // after a crash, the merge skips the input
    }

    /** Runs Jazzer on the inputs of two directories. It adds those that reach other code to the first directory. Returns its output. */
    private String jazzer(final Decoder decoder, final String option, final Path first, final Path second)
            throws Exception {
        final Path output = folder.resolve("output");
        final Process process = new ProcessBuilder(TestJvm.java(
                        "-XX:+EnableDynamicAgentLoading",
                        "-Dvenation.root=" + System.getProperty("venation.root"),
                        "-D" + FOLDER_PROPERTY + "=" + folder,
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + FuzzTest.class.getName(),
                        "--target_args=" + decoder,
                        "--instrumentation_includes=io.venation.**",
                        "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.*", // these decoders run no code
                        "--reproducer_path=" + folder,
                        "-artifact_prefix=" + decoder.corpus() + "/",
                        option,
                        first.toString(),
                        second.toString()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertEquals(0, process.waitFor(), () -> read(output));
        return read(output);
    }

    private static String read(final Path output) {
        try {
            return Files.readString(output);
        } catch (final IOException e) {
            return e.toString();
        }
    }

    private static Target target;

    /** Called by Jazzer with the name of a decoder. A merge calls it in two processes. */
    public static void fuzzerInitialize(final String[] arguments) throws IOException {
        target = Decoder.valueOf(arguments[0])
                .open(Files.createTempDirectory(Path.of(System.getProperty(FOLDER_PROPERTY)), "work"));
    }

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(final byte[] input) throws IOException {
        target.accept(input);
    }

    /** Adds inputs without defects to the corpus. The argument is an empty directory for the honest ends. */
    public static void main(final String[] arguments) throws IOException {
        Files.write(Decoder.DATAGRAMS.corpus().resolve("genuine"), new HostileInput().genuineDatagram());
        Files.write(Decoder.CONNECTIONS.corpus().resolve("genuine"), HostileInput.genuineConnection());
        try (HostileSigner signer = new HostileSigner(Path.of(arguments[0], "signer"))) {
            Files.write(Decoder.STATEMENTS.corpus().resolve("genuine"), signer.genuineStatements());
        }
        try (HostilePeer peer = new HostilePeer(Path.of(arguments[0]))) {
            final HostilePeer.End[] ends = HostilePeer.End.values();
            for (int i = 0; i < ends.length; i += 2) {
                final List<byte[]> inputs = peer.record(ends[i], ends[i + 1]);
                for (int j = 0; j < inputs.size(); j++) {
                    Files.write(
                            Decoder.SESSIONS.corpus().resolve(ends[i + j].name().toLowerCase(Locale.ROOT)),
                            inputs.get(j));
                }
            }
        }
    }
}
