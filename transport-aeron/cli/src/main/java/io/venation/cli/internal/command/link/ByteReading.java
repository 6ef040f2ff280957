package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.OutputQueue;
import io.venation.cli.internal.text.Json;
import io.venation.link.LinkReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.agrona.DirectBuffer;

/** Prints a byte stream, unchanged or as JSON. */
final class ByteReading implements StreamReading {
    private final StorageCommand command;
    private final OutputQueue queue;
    private final LinkReader reader;

    ByteReading(final StorageCommand command, final OutputQueue queue, final LinkReader reader) {
        this.command = command;
        this.queue = queue;
        this.reader = reader;
    }

    @Override
    public String unit() {
        return "frame";
    }

    @Override
    public void seek(final StreamPlace place, final Wait catchUp) throws IOException {
        switch (place) {
            case StreamPlace.Numbered(final long number) -> reader.seek(number);
            case StreamPlace.First _ -> reader.seekToFirst();
            case StreamPlace.End _ -> {
                catchUp.run();
                reader.seek(end());
            }
            case StreamPlace.Timed _ ->
                throw new CommandFailure("a byte stream has no times. Give the sequence of a frame");
        }
    }

    @Override
    public void readUnacknowledged() {
        reader.readUnacknowledged();
    }

    @Override
    public int print() throws IOException {
        return reader.poll(this::onFrame);
    }

    private void onFrame(final long sequence, final DirectBuffer buffer, final int offset, final int length) {
        final byte[] payload = new byte[length];
        buffer.getBytes(offset, payload);
        record Frame(long sequence, int bytes, String data) {}
        final byte[] output = command.json()
                ? (Json.of(new Frame(sequence, length, Base64.getEncoder().encodeToString(payload))) + '\n')
                        .getBytes(StandardCharsets.UTF_8)
                : payload;
        queue.add(output.length);
        queue.write(output, output.length);
    }

    @Override
    public Obstacle obstacle(final Path directory, final int code) throws IOException {
        final long next = next();
        if (code == LinkReader.DAMAGED) {
            return Obstacle.repairable(Obstacle.damage(next, reader.damage()), directory, next);
        }
        final long kept = skip(directory);
        final String loss = Obstacle.loss(directory, reader.control(), next, kept);
        if (loss != null) {
            return Obstacle.repairable(loss, directory, next);
        }
        return new Obstacle(
                "the frames from " + next + " to " + (kept - 1)
                        + Obstacle.absence(directory, reader.control(), next, next),
                kept);
    }

    /** Passes the missing frames. The reader itself passes only one frame of a recorded gap at a time. */
    private long skip(final Path directory) throws IOException {
        long kept = reader.skip();
        while (Obstacle.loss(directory, reader.control(), kept, kept + 1) == null
                && reader.poll((_, _, _, _) -> {}) == LinkReader.NOT_KEPT
                && reader.skip() > kept) {
            kept = reader.next();
        }
        return kept;
    }

    @Override
    public long next() {
        return reader.next();
    }

    @Override
    public long nextFrame() {
        return reader.next();
    }

    @Override
    public long end() {
        return reader.end();
    }

    @Override
    public long endFrame() {
        return reader.end();
    }

    @Override
    public long storedEnd() {
        return reader.control().readable();
    }

    @Override
    public void await(final long endFrame, final long timeoutNs) {
        reader.await(endFrame, timeoutNs);
    }

    @Override
    public void close() {
        reader.close();
    }
}
