package io.venation.cli.internal.command.keys;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
    @Mixin(name = KeysOptions.MIXIN)
    private KeysOptions options;

    /** Creates the command for {@code ServiceLoader}. */
    public KeysCommand() {}

    @Override
    public Integer call() throws IOException {
        final KeyDirectory keys = options.open();
        if (options.hasNewPassword()) {
            final char[] password = Terminal.password(options.console(), "New password, empty for none: ");
            if (password == null || !Arrays.equals(password, Terminal.password(options.console(), "Repeat it: "))) {
                throw new CommandFailure(
                        password == null
                                ? "--new-password needs a terminal. For a new key, use --password-file"
                                : "the passwords differ. The key keeps its old one. Try again");
            }
            keys.changePassword(password);
        }
        options.print(keys.key());
        return VenationMain.EXIT_OK;
    }
}
