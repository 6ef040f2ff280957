package io.venation.cli;

import io.venation.security.KeyDirectory;
import io.venation.security.NodeKey;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Implements {@code venation keys}, which prints the id of this node and contains the commands for trusted nodes. */
@Command(
        name = "keys",
        description = {
            "Print the id of this node, and choose the nodes that it trusts.",
            "The first call makes the key of this node. Two nodes can connect after each of them trusts the id of the other."
        },
        subcommands = {KeysTrustCommand.class, KeysListCommand.class, KeysRemoveCommand.class, KeysRotateCommand.class},
        footer = {"", "Examples:", "  venation keys", "  venation keys list --json"})
public final class KeysCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "Directory of the key and the trusted nodes (default: ~/.config/venation/keys).")
    private Path directory = KeyDirectory.defaultPath();

    @Mixin
    private PasswordOption password;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print JSON instead of text.")
    private boolean json;

    @Option(names = "--new-password", description = "Ask for a new password for the key.")
    private boolean hasNewPassword;

    /** Creates the command for {@code ServiceLoader}. */
    public KeysCommand() {}

    @Override
    public Integer call() throws IOException {
        final KeyDirectory keys = open();
        if (hasNewPassword) {
            final char[] password = console().password("New password, empty for none: ");
            if (password == null || !Arrays.equals(password, console().password("Repeat it: "))) {
                throw new CommandFailure(
                        password == null
                                ? "--new-password needs a terminal. For a new key, use --password-file"
                                : "the passwords differ. The key keeps its old one. Try again");
            }
            keys.changePassword(password);
        }
        print(keys.key());
        return VenationMain.EXIT_OK;
    }

    boolean json() {
        return json;
    }

    Console console() {
        return Console.of(spec);
    }

    KeyDirectory open() throws IOException {
        if (hasNewPassword && spec.commandLine().getParseResult().hasSubcommand()) {
            throw new ParameterException(spec.commandLine(), "--new-password: run it without another command");
        }
        return password.open(console(), directory);
    }

    TrustedNodes trusted() throws IOException {
        return PasswordOption.withoutPassword(directory).trusted();
    }

    Path trustedFile() {
        return directory.resolve(KeyDirectory.TRUSTED);
    }

    TrustedNodes changeTrusted(final UnaryOperator<TrustedNodes> change) throws IOException {
        try {
            return PasswordOption.withoutPassword(directory).changeTrusted(change);
        } catch (final IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    void remove(final String node) throws IOException {
        try {
            if (!PasswordOption.withoutPassword(directory).remove(node)) {
                console()
                        .error("warning: " + node + " was not in the list. Only the keys in " + directory
                                + " refuse it now. For a node that runs in DIR, add --keys DIR/keys");
            }
        } catch (final IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    void print(final NodeKey key) {
        console().line(json ? Json.of(Map.of("node", key.id().toString())) : key.toString());
    }

    void print(final TrustedNode node) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", node.name());
        fields.put("node", node.id().toString());
        fields.put(
                "allow", node.permissions().stream().map(Permission::toString).toList());
        fields.put("address", node.address().isEmpty() ? null : node.address());
        console().line(json ? Json.of(fields) : node.toString());
    }
}
