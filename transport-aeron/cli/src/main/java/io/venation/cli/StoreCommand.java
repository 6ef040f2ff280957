package io.venation.cli;

import io.venation.cli.internal.command.store.StoreCatCommand;
import io.venation.cli.internal.command.store.StoreGetCommand;
import io.venation.cli.internal.command.store.StoreLsCommand;
import io.venation.cli.internal.command.store.StorePutCommand;
import io.venation.cli.internal.command.store.StoreRmCommand;
import io.venation.cli.internal.command.store.StoreServeCommand;
import io.venation.cli.internal.command.store.StoreStatCommand;
import io.venation.cli.internal.command.store.StoreSweepCommand;
import io.venation.cli.internal.command.store.StoreVerifyCommand;
import io.venation.cli.internal.option.DefaultStore;
import picocli.CommandLine.Command;

/** Implements {@code venation store}, which contains the commands for stores. */
@Command(
        name = "store",
        description = "Store files and directories as deduplicated frames, and manage stores.",
        subcommands = {
            StorePutCommand.class,
            StoreGetCommand.class,
            StoreCatCommand.class,
            StoreLsCommand.class,
            StoreStatCommand.class,
            StoreRmCommand.class,
            StoreVerifyCommand.class,
            StoreSweepCommand.class,
            StoreServeCommand.class
        },
        footer = {
            "",
            "If the variable " + DefaultStore.VARIABLE + " contains the directory of a store, omit --store.",
            "",
            "Examples:",
            "  venation store put docs --store /srv/store",
            "  venation store ls --store /srv/store"
        })
public final class StoreCommand extends CommandGroup {
    /** Creates the command for {@code ServiceLoader}. */
    public StoreCommand() {}
}
