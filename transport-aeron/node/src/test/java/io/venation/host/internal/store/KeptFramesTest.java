package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.guest.internal.Guests;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeptFramesTest {
    private static final int FRAME_COUNT = 200;
    /** Stands before all frames. */
    private static final Digest START = new Digest(0, 0, 0, 0);

    @TempDir
    private Path folder;

    private final List<Object> errors = new CopyOnWriteArrayList<>();
    private final NodeThread thread = new NodeThread("frames", () -> {}, errors::add);
    private final List<Digest> reported = new ArrayList<>();
    private DamagedFrames damaged;

    @AfterEach
    void close() {
        thread.close();
        assertEquals(List.of(), errors);
    }

    private KeptFrames open() {
        try {
            damaged = new DamagedFrames(
                    thread, new NodeFiles(folder, new KeyDirectory(folder, new char[0])), errors::add);
            return new KeptFrames(folder.resolve("frames"), thread, damaged, reported::add, errors::add);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens the frames in the thread that uses them, and closes them. */
    private void use(final Consumer<KeptFrames> action) {
        thread.call(() -> {
                    try (KeptFrames frames = open()) {
                        action.accept(frames);
                    }
                    return true;
                })
                .join();
    }

    private static byte[] frame(final int number) {
        return ByteBuffer.allocate(LatticeFrame.LENGTH)
                .put(("frame " + number + ".").getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    /** A new node has no frames at first. */
    @Test
    void shouldScrubANewStoreSoon() {
        use(frames -> assertTrue(frames.scrub() <= TimeUnit.HOURS.toMillis(1)));
    }

    /** A step visits 64 slots, also free ones. */
    @Test
    @Tag("nightly")
    void shouldScrubWithinAWeekAfterASweep() {
        final int stepCount = 180; // fewer steps would have the longest pause
        final List<Digest> all = new ArrayList<>();
        use(frames -> {
            for (int i = 0; i < stepCount * Long.SIZE; i++) {
                all.add(Digest.of(frame(i)));
                frames.write(all.getLast(), frame(i));
            }
            frames.free(all.subList(1, all.size()));
            assertTrue(frames.scrub() * stepCount <= TimeUnit.DAYS.toMillis(7));
        });
    }

    /** The scrub cannot open the file. As with a bad sector, its read fails, and only a copy shows which frame is lost. */
    @Test
    void shouldFindTheFrameForWhichAScrubFails() {
        final Digest lost = Digest.of(frame(1));
        final File segment = folder.resolve("frames/segment-00000000").toFile();
        final File moved = folder.resolve("moved").toFile();
        use(frames -> frames.write(lost, frame(1)));
        use(frames -> {
            assertEquals(0, frames.missing(false, List.of(lost)));
            truncate(folder.resolve("frames"));
            assertTrue(segment.renameTo(moved));
            frames.scrub();
            assertTrue(moved.renameTo(segment));
            assertEquals(Set.of(lost), damaged.all());
        });
        assertEquals(2, errors.size(), errors::toString); // of the scrub and of the copy
        errors.clear();
    }

    /** A network can have millions of frames. */
    @Test
    void shouldListFramesWhileOtherActionsRun() {
        final List<Digest> expected = IntStream.range(0, 20 * FRAME_COUNT)
                .mapToObj(number -> Digest.of(frame(number)))
                .filter(frame -> Guests.page(frame) == 0)
                .sorted()
                .toList();
        final List<Object> events = new ArrayList<>();
        final CompletableFuture<Void> end = new CompletableFuture<>();
        final KeptFrames frames = thread.call(this::open).join();
        thread.run(() -> {
            for (int i = 0; i < 20 * FRAME_COUNT; i++) {
                frames.write(Digest.of(frame(i)), frame(i));
            }
            frames.list(0, expected.getFirst(), 5, found -> {
                events.add(found);
                end.complete(null);
            });
            thread.run(() -> events.add("another action"));
        });
        end.join();
        assertEquals(List.of("another action", expected.subList(1, 6)), events);
        thread.call(() -> {
                    frames.close();
                    return true;
                })
                .join();
    }

    /** A guest frees its copy of each frame that the list omits. That copy can be the last one. */
    @Test
    void shouldListAFrameThatIsFoundDamagedMeanwhile() {
        final List<Integer> numbers = IntStream.range(0, FRAME_COUNT)
                .filter(number -> Guests.page(Digest.of(frame(number))) == 0)
                .boxed()
                .toList();
        final List<Digest> expected = numbers.stream()
                .map(number -> Digest.of(frame(number)))
                .sorted()
                .toList();
        use(frames -> numbers.forEach(number -> frames.write(Digest.of(frame(number)), frame(number))));
        numbers.forEach(this::damage);
        final CompletableFuture<List<Digest>> listed = new CompletableFuture<>();
        final KeptFrames frames = thread.call(this::open).join();
        thread.run(() -> {
            frames.list(0, START, FRAME_COUNT, listed::complete);
            thread.run(() -> expected.forEach(frame -> assertNull(frames.get(frame)))); // after the first step
        });
        assertEquals(expected, closeAfter(frames, listed));
    }

    /** A frame counts as damaged until its new copy is durable. */
    @Test
    void shouldListAReplacedFrameOnce() {
        final Digest replaced = Digest.of(frame(1));
        final CompletableFuture<List<Digest>> listed = new CompletableFuture<>();
        final KeptFrames frames = thread.call(this::open).join();
        thread.run(() -> {
            damaged.add(replaced);
            frames.write(replaced, frame(1));
            frames.list(Guests.page(replaced), START, FRAME_COUNT, listed::complete);
        });
        assertEquals(List.of(replaced), closeAfter(frames, listed));
    }

    /** Waits for a result, and closes the frames. */
    private <T> T closeAfter(final KeptFrames frames, final CompletableFuture<T> result) {
        return result.thenCompose(value -> thread.call(() -> {
                    frames.close();
                    return value;
                }))
                .join();
    }

    /** The thread continues while the disk writes. */
    @Test
    void shouldForceAFrameAgainThatArrivesDuringAForce() {
        final Digest first = Digest.of(frame(1));
        final Digest later = Digest.of(frame(2));
        final List<Boolean> durable = new ArrayList<>();
        final CompletableFuture<Void> end = new CompletableFuture<>();
        final KeptFrames frames = thread.call(this::open).join();
        thread.run(() -> {
            frames.write(first, frame(1));
            frames.force(() -> durable.addAll(List.of(frames.contains(first), frames.contains(later))));
            thread.run(
                    () -> { // after the start of the force
                        frames.write(later, frame(2));
                        frames.force(() -> {
                            durable.add(frames.contains(later));
                            end.complete(null);
                        });
                    });
        });
        end.join();
        assertEquals(List.of(true, false, true), durable);
        thread.call(() -> {
                    frames.close();
                    return true;
                })
                .join();
    }

    @Test
    void shouldReplaceAFrameThatItCannotRead() {
        final Digest lost = Digest.of(frame(1));
        use(frames -> {
            frames.write(lost, frame(1));
            assertEquals(0, frames.missing(false, List.of(lost)));
            truncate(folder.resolve("frames"));
            assertEquals(1, frames.missing(false, List.of(lost)));
            assertFalse(frames.contains(lost));
            assertEquals(Set.of(lost), damaged.all());
            frames.write(lost, frame(1));
            assertEquals(0, frames.missing(false, List.of(lost)));
        });
        assertEquals(1, errors.size());
        errors.clear();
    }

    /** Changes the first byte of a frame on the disk. */
    private void damage(final int number) {
        try (RandomAccessFile segment =
                new RandomAccessFile(folder.resolve("frames/segment-00000000").toFile(), "rw")) {
            final byte[] bytes = new byte[(FRAME_COUNT + 100) * LatticeFrame.LENGTH];
            segment.readFully(bytes);
            segment.seek(new String(bytes, StandardCharsets.ISO_8859_1).indexOf("frame " + number + "."));
            segment.write('F');
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldRememberAFrameThatWasDamagedBeforeItsForce() {
        final Digest lost = Digest.of(frame(1));
        use(frames -> {
            frames.write(lost, frame(1));
            assertEquals(0, frames.missing(false, List.of(lost)));
            damage(1);
            assertEquals(1, frames.missing(false, List.of(lost)));
            assertFalse(frames.isWritten(lost));
        });
        use(frames -> assertEquals(Set.of(lost), damaged.all()));
    }

    /** Without the record, the node would confirm after a restart that a new holder has all its frames. */
    @Test
    @Tag("nightly")
    void shouldRecordADamagedFrameAfterAFailedWrite() throws IOException {
        final NodeFiles directory = new NodeFiles(folder, new KeyDirectory(folder, new char[0]));
        final CompletableFuture<String> problem = new CompletableFuture<>();
        final DamagedFrames first = new DamagedFrames(thread, directory, problem::complete);
        final Path obstacle = Files.createDirectory(folder.resolve("damaged"));
        thread.run(() -> first.add(Digest.of(frame(1))));
        problem.join();
        Files.delete(obstacle);
        thread.call(() -> {
                    first.close();
                    return true;
                })
                .join();
        assertEquals(Set.of(Digest.of(frame(1))), new DamagedFrames(thread, directory, errors::add).all());
    }

    /** Nobody knows what is on the disk. */
    @Test
    void shouldNotRelyOnTheDiskAfterAFailedForce() {
        final Digest first = Digest.of(frame(1));
        final Digest second = Digest.of(frame(2));
        final Path moved = folder.resolve("moved");
        thread.call(() -> {
                    final KeptFrames frames = open();
                    frames.write(first, frame(1));
                    frames.write(second, frame(2));
                    assertEquals(0, frames.missing(false, List.of(first, second)));
                    assertTrue(folder.resolve("frames").toFile().renameTo(moved.toFile()));
                    frames.free(Set.of(second));
                    assertThrows(UncheckedIOException.class, frames::slotCounts); // forces the directory
                    assertThrows(UncheckedIOException.class, () -> frames.free(Set.of(first)));
                    assertFalse(frames.contains(first));
                    assertEquals(
                            0, new UsageMeter(thread, moved.toFile(), frames).capacity(), "others must replace it");
                    truncate(moved);
                    assertNull(frames.get(first));
                    assertThrows(UncheckedIOException.class, frames::close);
                    return true;
                })
                .join();
        errors.clear();
    }

    /** Removes the frames. A read fails as it does for a bad sector. */
    private static void truncate(final Path store) {
        try (RandomAccessFile segment =
                new RandomAccessFile(store.resolve("segment-00000000").toFile(), "rw")) {
            segment.setLength(11 << 16); // the frames begin here
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldFindAndRememberADamagedFrame() {
        use(frames -> {
            for (int i = 0; i < FRAME_COUNT; i++) {
                frames.write(Digest.of(frame(i)), frame(i));
            }
        });
        damage(150);
        final Digest lost = Digest.of(frame(150));
        use(frames -> {
            assertTrue(frames.contains(lost));
            for (int i = 0; i < 2 * FRAME_COUNT / Long.SIZE + 2; i++) { // it begins anywhere
                frames.scrub();
            }
            assertFalse(frames.contains(lost));
            assertEquals(FRAME_COUNT - 1, frames.frames(slot -> true).size());
            assertEquals(Set.of(lost), damaged.all());
        });
        use(frames -> {
            assertEquals(List.of(lost), reported);
            assertEquals(Set.of(lost), damaged.all());
            frames.write(lost, frame(150));
            assertEquals(0, frames.missing(false, List.of(lost)));
            assertEquals(Set.of(lost), damaged.all()); // until the copy is durable
        });
        use(frames -> {
            assertEquals(Set.of(), damaged.all());
            assertEquals(0, frames.missing(false, List.of(lost)));
        });
    }
}
