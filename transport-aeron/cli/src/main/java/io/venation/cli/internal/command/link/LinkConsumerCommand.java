package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.OutputQueue;
import io.venation.cli.internal.text.Json;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamContent;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkReader;
import io.venation.link.internal.read.CatchUp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link consumer}, which moves or removes a named reader. */
@Command(
        name = "consumer",
        description =
                "Set where a consumer of `link read --consumer` continues, share it with the other sites, or remove it. `link status` lists the consumers.",
        footer = {
            "",
            "Examples:",
            "  venation link consumer /srv/orders billing --to first",
            "  venation link consumer /srv/orders billing --shared",
            "  venation link consumer /srv/orders billing --remove"
        })
public final class LinkConsumerCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            converter = ConsumerName.class,
            description = "Name of a new or stopped consumer.")
    private String name;

    @Option(
            names = "--to",
            paramLabel = "NUMBER|TIME",
            converter = StreamPlace.Converter.class,
            description = "Where it continues: " + StreamPlace.FORMS + ".")
    private StreamPlace to;

    @Option(names = "--remove", description = "Delete its position.")
    private boolean removes;

    @Option(
            names = "--shared",
            description = "Replicate its position from now on, so that it can continue at any site.")
    private boolean shares;

    @Override
    protected int run() throws IOException {
        if (removes == (to != null || shares)) {
            throw new ParameterException(
                    spec().commandLine(), "give either --to or --remove. --shared works alone or with --to");
        }
        if (!removes) {
            place();
        } else if (LinkConsumer.remove(directory, name)) {
            print(Map.of("removed", true), "removed");
        } else {
            throw new CommandFailure(
                    directory + ": has no consumer " + name + ". List them: venation link status " + directory);
        }
        return VenationMain.EXIT_OK;
    }

    private void place() throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                StreamReading reading = open(control)) {
            if (to != null) {
                reading.seek(to, () -> CatchUp.await(directory, control));
                final String beyond = reading.beyondEnd();
                if (beyond != null) {
                    throw new CommandFailure(directory + ": " + beyond + ". Give a lower number, or `end`");
                }
            }
            try (LinkConsumer consumer = LinkConsumer.open(directory, name)) {
                change(consumer, reading.next());
                final long next = consumer.position();
                final String place = "continues at " + reading.unit() + " " + next;
                if (consumer.isShared()) {
                    print(Map.of("next", next, "shared", true), "is shared, and " + place);
                } else {
                    print(Map.of("next", next), place);
                }
            }
        }
    }

    private StreamReading open(final JournalControl control) throws IOException {
        if (!control.isContentDecided()) {
            CatchUp.await(directory, control);
        }
        final OutputQueue output = new OutputQueue(console());
        return control.content() == StreamContent.MESSAGES
                ? new MessageReading(this, directory, output, LinkMessageReader.open(directory), false)
                : new ByteReading(this, output, LinkReader.open(directory, kernels()));
    }

    private void change(final LinkConsumer consumer, final long next) throws IOException {
        if (to != null && !consumer.isShared()) {
            consumer.moveTo(next); // only a valid position can be shared
        }
        if (shares) {
            consumer.share();
        }
        if (to != null && consumer.isShared()) {
            consumer.moveTo(next);
        }
    }

    private void print(final Map<String, Object> fields, final String text) {
        console()
                .line(
                        json()
                                ? Json.merged(Map.of("name", name), new TreeMap<>(fields))
                                : "consumer " + name + " " + text);
    }
}
