package io.venation.cli.internal.command.ledger;

import io.venation.cam.internal.StoreLedger;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.host.NodeClient;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.ledger.internal.MapProof;
import io.venation.ledger.internal.NamedProof;
import java.io.IOException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Defines the options that select a ledger of a running node, and connects to it. */
final class LedgerOption extends RunningNodeOption {
    /** Checks the name of a ledger. */
    static final class Name implements ITypeConverter<String> {
        @Override
        public String convert(final String text) {
            if (!LedgerDefinition.isName(text)) {
                throw new TypeConversionException("'" + text + "': must have " + LedgerDefinition.NAME_RULE);
            }
            return text;
        }
    }

    @Option(
            names = "--ledger",
            paramLabel = "NAME",
            converter = Name.class,
            description = "A named ledger, from `venation ledger list` (default: the main ledger).")
    private String name;

    @Override
    public NodeClient connect() throws IOException {
        final NodeClient client = super.connect();
        client.selectLedger(name);
        return client;
    }

    /** Returns the end of a command that uses the same ledger, for messages. */
    String arguments() {
        return name == null ? "" : " --ledger " + name;
    }

    /**
     * Returns the contents of a file that proves a value to anyone who knows the id of the network.
     *
     * @param isDisclosing whether the proof may show other entries.
     */
    byte[] prove(final NodeClient client, final MapProof value, final boolean isDisclosing) throws IOException {
        final NamedProof named = name == null ? null : withDefinition(client, value);
        final MapProof ofMain = named == null ? value : named.definition();
        final long otherCount = (named == null ? 0 : value.otherKeys().size())
                + ofMain.otherKeys().stream()
                        .filter(key -> !StoreLedger.isLayout(key))
                        .count();
        if (otherCount > 0 && !isDisclosing) {
            throw new CommandFailure("the proof contains whole frames, so it would disclose " + otherCount
                    + (otherCount == 1 ? " other entry" : " other entries")
                    + (named == null ? "" : " of this ledger and the main one") + ". To allow that, add --disclose");
        }
        return named == null ? value.toBytes() : named.toBytes();
    }

    /** A definition never changes, so an old state of the main ledger is enough. */
    private NamedProof withDefinition(final NodeClient client, final MapProof value) throws IOException {
        client.selectLedger(null);
        try {
            return new NamedProof(MapProof.of(client.state(false), LedgerDefinition.key(name), client::frame), value);
        } catch (final IllegalArgumentException e) {
            throw new CommandFailure(
                    name
                            + ": the main ledger of the node does not contain this ledger. List them: venation ledger list",
                    e);
        } finally {
            client.selectLedger(name);
        }
    }
}
