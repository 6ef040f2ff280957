package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.DurationText;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.InputReplay;
import io.venation.link.LinkMessageWriter;
import io.venation.link.internal.write.ByteWriter;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.WriterListener;
import io.venation.link.internal.write.WriterOptions;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code venation link write}, which appends standard input to a stream. */
@Command(
        name = "write",
        description =
                "Append standard input to a stream: as messages with --lines or --framed, or else as bytes. Data is sent"
                        + " as it comes. The command ends when all data is acknowledged.",
        footer = {
            "",
            "Examples:",
            "  venation link write /srv/orders --keep 7d",
            "  cat batch.csv | venation link write /srv/rows --lines --compress zstd",
            "  venation link write /srv/orders --from-aeron aeron:ipc --stream-id 10",
            "  cat batch.csv | venation link write /srv/orders --acknowledge replicated=1"
        })
public final class LinkWriteCommand extends StorageCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Directory of the journal. A new or empty one becomes a journal.")
    private Path directory;

    @Mixin
    private MessageOptions messages;

    @Option(
            names = AeronOptions.FROM,
            paramLabel = "CHANNEL",
            description =
                    "Write the messages of an Aeron stream instead of standard input, until interrupted. Gaps are reported.")
    private String channel;

    @Mixin
    private AeronOptions aeron;

    @Option(
            names = "--positions",
            description = "Each message has a rising position: a number and a tab, space or colon before the line, or 8"
                    + " bytes after the length. Messages up to the last position of the journal are skipped, so a replay writes each once."
                    + " The command fails if they differ from those of the journal.")
    private boolean hasPositions;

    @Option(
            names = "--compress",
            paramLabel = "none|zstd[:LEVEL]",
            converter = CompressionName.class,
            description =
                    "Compress the next messages with Zstandard, at a level from 1 (default) to 19. The stream remembers the"
                            + " choice at all sites (default: as before; none for a new stream).")
    private Compression compression;

    @Option(names = "--last-position", description = "Only print the last durable position, or -1 if there is none.")
    private boolean printsLastPosition;

    @Option(
            names = "--print-acknowledged",
            description = "Print the count and the last position of the acknowledged messages as they advance.")
    private boolean printsAcknowledged;

    @Option(
            names = "--acknowledge",
            paramLabel = "written|durable|in-sync|replicated=K",
            converter = AcknowledgementName.class,
            description =
                    "End when all data survives the end of this process, a loss of power, or the loss of this site"
                            + " because the in-sync set or K other sites have it (default: in-sync if the stream has a peer,"
                            + " otherwise durable).")
    private Acknowledgement acknowledgement = Acknowledgement.DEFAULT;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationText.class,
            description =
                    "Fail if written data waits and no acknowledgement arrives for this long, for example 30s. The data stays in the journal, and can still be replicated (default: wait for ever).")
    private Duration timeout;

    @Mixin
    private KeepOption keep;

    @Mixin
    @SuppressWarnings("UnusedVariable") // picocli takes its option
    private ConfigFile config;

    @Override
    protected int run() throws IOException {
        final AeronStream stream = aeron.source(channel);
        final boolean hasMessages = messages.isChosen() || stream != null || printsLastPosition;
        new OptionRules(spec())
                .unused(
                        "--lines --framed --max-length --positions --compress --print-acknowledged --acknowledge --timeout --keep",
                        "--last-position");
        if (!printsLastPosition && stream == null) {
            new OptionRules(spec()).needs("--positions --print-acknowledged --compress", "--lines --framed");
        }
        if (!hasMessages) {
            messages.requireNoLimit();
        }
        if (stream != null) {
            DriverConnection.requireDriver(stream);
        }
        Signals.defer();
        requireContent(hasMessages);
        requireOriginal();
        if (printsLastPosition) {
            printLastPosition();
        } else {
            try (StallReporter _ = StallReporter.start(directory, acknowledgement, console()::error)) {
                write(hasMessages, stream);
            }
        }
        return VenationMain.EXIT_OK;
    }

    /** A running link holds the lock of a copy, so the writer would report only that. */
    private void requireOriginal() throws IOException {
        if (!Files.isDirectory(directory) || !FrameJournal.hasWriter(directory)) {
            return;
        }
        final SiteState state;
        try (JournalControl control = JournalControl.open(directory)) {
            state = control.state();
        } catch (final StoreException _) { // the other process is still creating the journal
            return;
        }
        if (!state.isWritable()) {
            throw Refusals.notWritable(directory, state);
        }
    }

    private void write(final boolean hasMessages, final AeronStream stream) throws IOException {
        final WriterOptions options = WriterOptions.ofProgram(acknowledgement, keep.retention());
        if (hasMessages) {
            try (MessageWriter writer =
                            MessageWriter.open(directory, options, compression, messages.limits(), console()::error);
                    InputReplay replay = new InputReplay(directory, writer.recovered.position(), messages.limits())) {
                final GapReporter gaps = new GapReporter(this, writer);
                final MessageSource source =
                        stream == null ? pipe(writer, gaps, replay) : new AeronSource(this, directory, stream, gaps);
                new MessageWriting(this, writer, source, gaps).run(printsAcknowledged, timeout);
            }
        } else {
            try (ByteWriter writer = new ByteWriter(directory, options, kernels())) {
                writer.agent.logTo(console()::error);
                writer.start(WriterListener.NONE);
                new ByteWriting(this, writer).run(false, timeout);
            }
        }
    }

    private MessageSource pipe(final MessageWriter writer, final GapReporter gaps, final InputReplay replay)
            throws IOException {
        SessionFile.settle(directory, writer.recovered.number(), gaps);
        return new PipeSource(
                console(),
                new MessageInput(console().in(), messages.isFramed(), hasPositions, writer.maxLength),
                writer.recovered.position(),
                replay);
    }

    /** The writers check this too, but without the names of the options. */
    private void requireContent(final boolean hasMessages) throws IOException {
        if (!JournalDirectory.hasJournal(directory)) {
            return;
        }
        try (JournalControl control = JournalControl.open(directory)) {
            if (control.isContentDecided() && hasMessages != (control.content() == StreamContent.MESSAGES)) {
                throw new CommandFailure(directory
                        + (hasMessages
                                ? ": contains a byte stream, not messages. Write "
                                        + (channel == null ? "without --lines and --framed, or " : "")
                                        + "to a new directory"
                                : ": contains messages, not a byte stream. Add --lines or --framed"));
            }
        } catch (final StoreException e) {
            // the writer repairs a damaged control file
        }
    }

    private void printLastPosition() throws IOException {
        final long position = LinkMessageWriter.lastPosition(directory);
        record Last(long position) {}
        console().line(json() ? Json.of(new Last(position)) : Long.toString(position));
    }

    /** Parses the value of {@code --compress}. */
    static final class CompressionName implements ITypeConverter<Compression> {
        @Override
        public Compression convert(final String text) {
            try {
                return Compression.parse(text);
            } catch (final IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
