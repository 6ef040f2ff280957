package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.DefaultStore;
import io.venation.cli.internal.process.CommandGroup;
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
