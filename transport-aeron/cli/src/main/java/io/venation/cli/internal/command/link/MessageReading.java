package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.OutputQueue;
import io.venation.cli.internal.text.Json;
import io.venation.link.GapNote;
import io.venation.link.LinkMessageReader;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageHeader;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.RejectReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Prints messages as lines, with their lengths, or as JSON. The messages of one poll share one write. */
final class MessageReading implements StreamReading {
    private static final int BATCH_LENGTH = 60 << 10;

    private record Message(
            long number,
            long timeMs,
            long sequence,
            int bytes,
            String data,
            @Json.Inline Attributes attributes) {}

    private record Attributes(boolean isNull, long timestampMs, String key, List<Header> headers) {
        /** Returns null for a message that has only a value. */
        static Attributes of(final MessageAttributes attributes) {
            return attributes.equals(MessageAttributes.NONE)
                    ? null
                    : new Attributes(
                            attributes.isNull(),
                            attributes.timestampMs(),
                            base64(attributes.key()),
                            attributes.headers().stream()
                                    .map(header -> new Header(header.name(), base64(header.value())))
                                    .toList());
        }
    }

    private record Header(String name, String data) {}

    private final StorageCommand command;
    private final Path directory;
    private final OutputQueue queue;
    private final LinkMessageReader reader;
    private final boolean isFramed;
    private final ControlledMessageHandler handler = this::onMessage;
    private final ExpandableArrayBuffer output = new ExpandableArrayBuffer(2 * BATCH_LENGTH);
    private int outputLength;

    MessageReading(
            final StorageCommand command,
            final Path directory,
            final OutputQueue queue,
            final LinkMessageReader reader,
            final boolean isFramed) {
        this.command = command;
        this.directory = directory;
        this.queue = queue;
        this.reader = reader;
        this.isFramed = isFramed;
        reader.onGap(this::onGap);
    }

    @Override
    public String unit() {
        return "message";
    }

    @Override
    public void seek(final StreamPlace place, final Wait catchUp) throws IOException {
        switch (place) {
            case StreamPlace.Numbered(final long number) -> reader.seek(number);
            case StreamPlace.First _ -> {
                reader.seekToTime(0);
                if (next() == 0 && reader.control().first() > 0) { // only a frame tells the number
                    catchUp.run();
                    reader.seekToTime(0);
                }
            }
            case StreamPlace.End _ -> {
                catchUp.run();
                reader.seek(end());
            }
            case StreamPlace.Timed(final long timeMs) -> {
                if (endBefore(endFrame()).timeMs() < timeMs) { // unlike the reader's own wait, a signal ends this one
                    catchUp.run();
                }
                reader.seekToTime(timeMs);
                if (timeMs > System.currentTimeMillis() && next() >= end()) {
                    throw new CommandFailure(
                            Instant.ofEpochMilli(timeMs) + " is in the future. Give an earlier time, or `end`");
                }
            }
        }
    }

    @Override
    public void readUnacknowledged() {
        reader.readUnacknowledged();
    }

    @Override
    public int print() throws IOException {
        try {
            return reader.controlledPoll(handler, Integer.MAX_VALUE);
        } finally {
            flush();
        }
    }

    private void flush() {
        final int length = outputLength;
        outputLength = 0;
        queue.write(output.byteArray(), length);
    }

    private void onGap(final GapNote note) {
        flush(); // a terminal then shows the note at its place
        command.console().error(note.toString());
    }

    private ControlledMessageHandler.Action onMessage(
            final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        final int start = outputLength;
        if (command.json()) {
            final byte[] message = new byte[length];
            buffer.getBytes(offset, message);
            final Message fields = new Message(
                    header.number(),
                    header.timeMs(),
                    header.receipt().sequence(),
                    length,
                    Base64.getEncoder().encodeToString(message),
                    Attributes.of(header.attributes()));
            outputLength += output.putStringWithoutLengthUtf8(outputLength, Json.of(fields) + '\n');
        } else if (isFramed) {
            output.putInt(outputLength, length, ByteOrder.BIG_ENDIAN);
            output.putBytes(outputLength + Integer.BYTES, buffer, offset, length);
            outputLength += Integer.BYTES + length;
        } else {
            output.putBytes(outputLength, buffer, offset, length);
            output.putByte(outputLength + length, (byte) '\n');
            outputLength += length + 1;
        }
        queue.add(outputLength - start);
        return outputLength < BATCH_LENGTH
                ? ControlledMessageHandler.Action.CONTINUE
                : ControlledMessageHandler.Action.BREAK;
    }

    private static String base64(final ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.US_ASCII
                        .decode(Base64.getEncoder().encode(bytes))
                        .toString();
    }

    @Override
    public Obstacle obstacle(final Path directory, final int code) throws IOException {
        final long next = next();
        if (code == LinkMessageReader.TOO_LONG) {
            return new Obstacle(
                    "message " + next + " is longer than this reader's limit. Give the writer's --max-length", next);
        }
        final long frame = nextFrame();
        final RejectReason damage = reader.damage();
        final long kept = reader.skip();
        final String problem = code == LinkMessageReader.DAMAGED
                ? Obstacle.damage(frame, damage)
                : Obstacle.loss(directory, reader.control(), frame, nextFrame());
        if (problem != null) {
            return Obstacle.repairable(
                    problem + (kept > next ? " (the next intact message is " + kept + ")" : ""), directory, next);
        }
        final String absence = Obstacle.absence(directory, reader.control(), next, frame);
        return new Obstacle(
                "the messages from " + next
                        + (kept > next
                                ? " to " + (kept - 1) + absence
                                : " on" + absence + ". Wait for a later message"),
                kept);
    }

    @Override
    public long next() {
        return reader.next();
    }

    @Override
    public long nextFrame() {
        return reader.nextFrame();
    }

    @Override
    public long end() throws IOException {
        return reader.end();
    }

    @Override
    public long endFrame() {
        return reader.endFrame();
    }

    @Override
    public long storedEnd() throws IOException {
        return endBefore(reader.control().readable()).number();
    }

    private StreamEnd endBefore(final long sequence) throws IOException {
        return MessageSearch.endBefore(directory, reader.control(), sequence);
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
