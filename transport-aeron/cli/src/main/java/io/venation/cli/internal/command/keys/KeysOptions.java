package io.venation.cli.internal.command.keys;

import io.venation.cli.internal.option.PasswordOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Defines the options of {@code venation keys}, and uses the directory that they name. */
public final class KeysOptions {
    /** Name of this mixin in {@code venation keys}. */
    public static final String MIXIN = "keys";

    @Spec(Spec.Target.MIXEE)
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

    /** Returns the options for a subcommand of {@code venation keys}. */
    static KeysOptions of(final CommandSpec subcommand) {
        return (KeysOptions) subcommand.parent().mixins().get(MIXIN).userObject();
    }

    public boolean hasNewPassword() {
        return hasNewPassword;
    }

    boolean json() {
        return json;
    }

    public Console console() {
        return Console.of(spec);
    }

    public KeyDirectory open() throws IOException {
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

    public void print(final NodeKey key) {
        console().line(json ? Json.of(Map.of("node", key.id().toString())) : key.toString());
    }

    void print(final TrustedNode node) {
        record Trusted(String name, NodeId node, List<String> allow, String address) {}
        final List<String> allow =
                node.permissions().stream().map(Permission::toString).toList();
        final String address = node.address().isEmpty() ? null : node.address();
        console().line(json ? Json.of(new Trusted(node.name(), node.id(), allow, address)) : node.toString());
    }
}
