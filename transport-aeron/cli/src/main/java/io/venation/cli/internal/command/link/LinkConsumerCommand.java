package io.venation.cli.internal.command.link;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.journal.JournalControl;
import io.venation.journal.StreamContent;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkReader;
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
                "Set where a consumer of `link read --consumer` continues, or remove it. `link status` lists the consumers.",
        footer = {
            "",
            "Examples:",
            "  venation link consumer /srv/orders billing --to first",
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

    @Override
    protected int run() throws IOException {
        if (removes == (to != null)) {
            throw new ParameterException(spec().commandLine(), "give either --to or --remove");
        }
        if (!removes) {
            move();
        } else if (LinkConsumer.remove(directory, name)) {
            print("removed", true, "removed");
        } else {
            throw new CommandFailure(
                    directory + ": has no consumer " + name + ". List them: venation link status " + directory);
        }
        return VenationMain.EXIT_OK;
    }

    private void move() throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                StreamReading reading = control.content() == StreamContent.MESSAGES
                        ? new MessageReading(this, LinkMessageReader.open(directory), false)
                        : new ByteReading(this, new LinkReader(directory, control.first(), kernels()))) {
            reading.seek(to);
            final String beyond = reading.beyondEnd();
            if (beyond != null) {
                throw new CommandFailure(directory + ": " + beyond + ". Give a lower number, or `end`");
            }
            try (LinkConsumer consumer = LinkConsumer.open(directory, name)) {
                consumer.moveTo(reading.next());
            }
            print("next", reading.next(), "continues at " + reading.unit() + " " + reading.next());
        }
    }

    private void print(final String field, final Object value, final String text) {
        console()
                .line(
                        json()
                                ? Json.of(new TreeMap<>(Map.of("name", name, field, value)))
                                : "consumer " + name + " " + text);
    }
}
