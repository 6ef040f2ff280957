package io.venation.bench.internal.message;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.message.MessageLimits;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Repeats a list of messages, each in an array of its own. The list should be much longer than a batch, which could otherwise compress it away. */
public final class Lines implements Content {
    /** Bytes of the longest file. */
    private static final int FILE_LIMIT = MessageLimits.DEFAULT_MAX_LENGTH * 4;

    private static final int GENERATED_COUNT = 32_000;
    private static final List<String> EVENTS =
            List.of("order.created", "order.paid", "order.shipped", "cart.changed", "user.login");
    private static final List<String> REGIONS = List.of("eu-west", "eu-north", "us-east", "ap-south");

    private final byte[][] lines;
    private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer stored = new UnsafeBuffer(0, 0);

    private Lines(final Stream<byte[]> lines) {
        this.lines = lines.toArray(byte[][]::new);
    }

    /** Passes each condition for the file of {@code --input} to {@code require}, with the error for a file that does not meet it. */
    public static void check(final Path file, final BiConsumer<Boolean, String> require) throws IOException {
        require.accept(Files.exists(file), "--input=" + file + ": does not exist");
        require.accept(Files.isRegularFile(file), "--input=" + file + ": must be a regular file");
        require.accept(Files.size(file) <= FILE_LIMIT, "--input=" + file + ": must be a file of up to 64 MiB");
    }

    /** Returns the lines of a file without their line feeds. Without a name, returns events in JSON, which are the same in each process. */
    public static Lines of(final String file) throws IOException {
        if (file.isEmpty()) {
            final SplittableRandom random = new SplittableRandom(1);
            return new Lines(IntStream.range(0, GENERATED_COUNT).mapToObj(i -> event(i, random)));
        }
        final Lines lines = new Lines(TypedText.read(Path.of(file), FILE_LIMIT).stream()
                .map(line -> line.exact().getBytes(StandardCharsets.UTF_8)));
        if (Stream.of(lines.lines).allMatch(line -> line.length == 0)
                || Stream.of(lines.lines).anyMatch(line -> line.length > MessageLimits.DEFAULT_MAX_LENGTH)) {
            throw new CommandFailure("--input=" + file + ": must have lines of up to 16 MiB");
        }
        return lines;
    }

    private static byte[] event(final int index, final SplittableRandom random) {
        return String.format(
                        Locale.ROOT,
                        "{\"time\":%d,\"event\":\"%s\",\"id\":\"%08x\",\"user\":%d,\"region\":\"%s\",\"cents\":%d,\"items\":%s}",
                        1_800_000_000_000L + 7L * index + random.nextInt(7),
                        EVENTS.get(random.nextInt(EVENTS.size())),
                        random.nextInt(),
                        random.nextInt(1 << random.nextInt(4, 20)),
                        REGIONS.get(random.nextInt(REGIONS.size())),
                        100 * random.nextInt(300) + 99,
                        Arrays.toString(
                                random.ints(random.nextInt(1, 6), 1_000, 3_000).toArray()))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns all messages. The caller must not change them. */
    public byte[][] all() {
        return lines.clone();
    }

    /** Returns random bytes with the same lengths. */
    Lines randomized() {
        final SplittableRandom random = new SplittableRandom(1);
        return new Lines(Stream.of(lines).map(line -> {
            final byte[] bytes = new byte[line.length];
            random.nextBytes(bytes);
            return bytes;
        }));
    }

    @Override
    public DirectBuffer numbered(final long number) {
        message.wrap(lines[(int) (number % lines.length)]);
        return message;
    }

    @Override
    public void check(final long number, final DirectBuffer buffer, final int offset, final int length) {
        stored.wrap(buffer, offset, length);
        if (stored.compareTo(numbered(number)) != 0) {
            throw new CommandFailure("message " + number + " is missing or differs from the one that was sent");
        }
    }

    @Override
    public int meanLength() {
        return (int) Math.max(1, Stream.of(lines).mapToLong(line -> line.length).sum() / lines.length);
    }
}
