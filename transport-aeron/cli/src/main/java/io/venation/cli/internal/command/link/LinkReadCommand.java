package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.OutputQueue;
import io.venation.cli.internal.process.Signals;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamContent;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkReader;
import io.venation.link.internal.read.CatchUp;
import io.venation.message.MessageLimits;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link read}, which writes a stream to standard output. */
@Command(
        name = "read",
        description = "Write the data of a stream to standard output, exactly as it was written at the first site.",
        footer = {
            "",
            "The command stops at the watermark, so it prints only acknowledged data. If its output is a pipe, it ends when the next program has"
                    + " read everything.",
            "",
            "Each frame is verified. Messages are printed as lines by default. With --json, each line describes one message or"
                    + " frame and contains its data in Base64. At its end, the command prints on standard error where to continue.",
            "",
            "Examples:",
            "  venation link read /srv/orders >orders.log",
            "  venation link read /srv/copy --from 1204118 --follow",
            "  venation link read /srv/copy --follow --consumer billing",
            "  venation link read /srv/copy --follow --to-aeron aeron:ipc --stream-id 10"
        })
public final class LinkReadCommand extends StorageCommand {
    /** A new frame ends the pause between two reads. */
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(16);

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(
            names = "--from",
            paramLabel = "NUMBER|TIME",
            converter = StreamPlace.Converter.class,
            description = "Where to start: " + StreamPlace.FORMS + " (default: the first that is kept).")
    private StreamPlace from;

    @Option(
            names = "--follow",
            description = "Wait for new data until interrupted, or until the next program in a pipe ends.")
    private boolean follows;

    @Option(
            names = "--unacknowledged",
            description =
                    "Also read the data that is not acknowledged yet. A failover can remove it, and give its numbers to other data.")
    private boolean readsUnacknowledged;

    @Option(
            names = "--consumer",
            paramLabel = "NAME",
            converter = ConsumerName.class,
            description =
                    "Continue where the last reader with this name has stopped. After a crash, some data can repeat.")
    private String consumerName;

    @Mixin
    private MessageOptions messages;

    @Option(
            names = AeronOptions.TO,
            paramLabel = "CHANNEL",
            description =
                    "Publish the messages to an Aeron stream instead of standard output. The command waits for a subscriber.")
    private String channel;

    @Mixin
    private AeronOptions aeron;

    private OutputQueue output;

    @Override
    protected int run() throws IOException {
        if (from != null && consumerName != null) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--from: a consumer has its own position. Move it: " + moveCommand() + "NUMBER");
        }
        if (messages.isChosen() && json()) {
            throw new ParameterException(spec().commandLine(), "--json, --lines and --framed: give only one of them");
        }
        final AeronStream stream = aeron.target(channel);
        if (stream != null) {
            DriverConnection.requireDriver(stream);
        }
        output = new OutputQueue(console());
        Signals.defer();
        try (JournalControl control = JournalControl.open(directory);
                LinkConsumer consumer = consumerName == null ? null : LinkConsumer.open(directory, consumerName)) {
            if (!control.isContentDecided()
                    && control.expectedEnd() <= control.written()
                    && !awaitFirstFrame(control)) {
                console().error(directory + ": the stream is empty. Continue with the same command");
                if (stream != null && json()) {
                    console().line(AeronPublishing.json(0, 0, 0, 0));
                }
                return VenationMain.EXIT_OK;
            }
            if (stream == null) {
                read(control, consumer);
            } else {
                publish(control, consumer, stream);
            }
        }
        return VenationMain.EXIT_OK;
    }

    private void read(final JournalControl control, final LinkConsumer consumer) throws IOException {
        final long generation = control.generation();
        try (StreamReading reading = open(control, consumer)) {
            start(reading, control);
            try (ReadProgress progress =
                    new ReadProgress(console(), output, reading, consumer, consumerName, follows)) {
                try {
                    copy(reading, control, progress);
                } catch (final StoreException e) {
                    if (control.generation() != generation) {
                        progress.drain(); // otherwise a restart could continue before the fork, without the error
                    }
                    throw e;
                }
            }
        }
    }

    private void publish(final JournalControl control, final LinkConsumer consumer, final AeronStream stream)
            throws IOException {
        if (control.content() != StreamContent.MESSAGES) {
            throw new CommandFailure(
                    directory + ": contains a byte stream, not messages. Read it without " + AeronOptions.TO);
        }
        final LinkMessageReader reader = openMessages(consumer);
        try (StreamReading reading = new MessageReading(this, directory, output, reader, false)) {
            start(reading, control);
            final AeronPublishing publishing = new AeronPublishing(this, stream, reader, consumer, follows);
            final int code = publishing.run();
            if (code < 0) {
                throw failure(reading, code);
            }
            if (json()) {
                console().line(publishing.json());
            }
            reportUnacknowledged(reading);
            console().error("stopped" + ReadProgress.continuation(consumerName, reading, publishing.confirmed()));
        }
    }

    private void start(final StreamReading reading, final JournalControl control) throws IOException {
        if (readsUnacknowledged) {
            reading.readUnacknowledged();
        }
        if (from != null) {
            reading.seek(from, () -> catchUp(control));
        }
        reportBeyondEnd(reading);
    }

    private void catchUp(final JournalControl control) throws IOException {
        CatchUp.await(directory, control, follows ? Long.MAX_VALUE : CatchUp.PATIENCE_NS, () -> {
            Signals.require();
            requireReader();
        });
    }

    /** Ends a wait for the first data if no program could read that data. */
    private void requireReader() {
        output.update();
        if (channel == null && output.hasEnded()) {
            throw OutputQueue.brokenPipe();
        }
    }

    /** The first writer decides between bytes and messages. Returns false if the command ends before that. */
    private boolean awaitFirstFrame(final JournalControl control) throws IOException {
        if (!follows || from instanceof StreamPlace.End) {
            catchUp(control); // a new copy is empty although its stream is not
        }
        if (from instanceof StreamPlace.End && !control.isContentDecided()) {
            from = null;
        }
        while (!control.isContentDecided()) {
            control.requireInPlace();
            if (!follows || !Signals.pause(LONGEST_PAUSE_NS)) {
                return false;
            }
            requireReader();
        }
        return true;
    }

    private StreamReading open(final JournalControl control, final LinkConsumer consumer) throws IOException {
        if (control.content() == StreamContent.MESSAGES) {
            return new MessageReading(this, directory, output, openMessages(consumer), messages.isFramed());
        }
        if (messages.isChosen()) {
            throw new CommandFailure(
                    directory + ": contains a byte stream, not messages. Read it without --lines and --framed");
        }
        messages.requireNoLimit();
        return new ByteReading(
                this, output, consumer == null ? LinkReader.open(directory, kernels()) : consumer.frames());
    }

    private LinkMessageReader openMessages(final LinkConsumer consumer) throws IOException {
        final MessageLimits limits = messages.limits();
        return consumer == null ? LinkMessageReader.open(directory, limits) : consumer.messages(limits);
    }

    /** This is no failure: a sink can be behind the site at which the position was valid. */
    private void reportBeyondEnd(final StreamReading reading) throws IOException {
        final String beyond = reading.beyondEnd();
        if (beyond != null) {
            console()
                    .error(directory + ": " + beyond
                            + (follows ? ". The command waits" : ". Check the number, or wait with --follow"));
        }
    }

    private void copy(final StreamReading reading, final JournalControl control, final ReadProgress progress)
            throws IOException {
        final long endFrame = StreamReading.finalEnd(control, reading.endFrame());
        while ((follows || reading.nextFrame() < endFrame) && !Signals.isRequested()) {
            final long readable = reading.endFrame();
            final int count = progress.printNext();
            if (count < 0) {
                if (progress.drain()) {
                    throw failure(reading, count);
                }
                progress.finish(); // the remedy would skip unread output
                return;
            }
            if (count == 0) {
                if (!follows || !Signals.pause(0)) {
                    break;
                }
                reading.await(readable, LONGEST_PAUSE_NS);
                if (reading.endFrame() == readable) {
                    control.requireInPlace();
                }
            }
        }
        progress.drain();
        reportUnacknowledged(reading);
        progress.finish();
    }

    private void reportUnacknowledged(final StreamReading reading) throws IOException {
        final long stored = reading.storedEnd(); // first, so that a new acknowledged message does not count
        final long first = Math.max(reading.next(), reading.end());
        if (!readsUnacknowledged && first < stored) {
            console()
                    .error("the " + reading.unit() + "s from " + first + " to " + (stored - 1)
                            + " are not acknowledged yet, so a failover can remove them. To read them anyway, add"
                            + " --unacknowledged. For the cause, run: venation link status " + directory);
        }
    }

    private CommandFailure failure(final StreamReading reading, final int code) throws IOException {
        final long next = reading.next();
        final StreamReading.Obstacle obstacle = reading.obstacle(directory, code);
        final String remedy;
        if (obstacle.next() == next) {
            remedy = "Then continue with " + (consumerName == null ? "--from " + next : "--consumer " + consumerName);
        } else {
            remedy = (consumerName == null ? "Continue with --from " : "Skip them: " + moveCommand()) + obstacle.next();
        }
        return new CommandFailure(directory + ": " + obstacle.problem() + ". " + remedy);
    }

    private String moveCommand() {
        return "venation link consumer " + directory + " " + consumerName + " --to ";
    }
}
