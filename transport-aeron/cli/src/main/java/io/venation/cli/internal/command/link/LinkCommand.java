package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.CommandGroup;
import picocli.CommandLine.Command;

/** Implements {@code venation link}, which contains the commands for streams between sites. */
@Command(
        name = "link",
        description = "Replicate a stream of data to other sites, durably and in order.",
        subcommands = {
            LinkRunCommand.class,
            LinkPromoteCommand.class,
            LinkArbiterCommand.class,
            LinkListCommand.class,
            OrderCommand.Create.class,
            LinkDeleteCommand.class,
            LinkWriteCommand.class,
            LinkReadCommand.class,
            LinkConsumerCommand.class,
            LinkRetainCommand.class,
            LinkSourceCommand.class,
            LinkSinkCommand.class,
            LinkStatusCommand.class,
            LinkVerifyCommand.class,
            LinkGapCommand.class,
            OrderCommand.Rewind.class,
            OrderCommand.Restart.class,
            LinkForgetCommand.class,
            LinkProveCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  venation link run /srv/orders --listen 10.0.0.1:40914 --peer site-b --create",
            "  venation link source /srv/orders --listen 10.0.0.1:40914",
            "  venation link sink 10.0.0.1:40914 /srv/orders"
        })
public final class LinkCommand extends CommandGroup {
    /** Creates the command for {@code ServiceLoader}. */
    public LinkCommand() {}
}
