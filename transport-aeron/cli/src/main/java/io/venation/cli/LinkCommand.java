package io.venation.cli;

import io.venation.cli.internal.command.link.LinkArbiterCommand;
import io.venation.cli.internal.command.link.LinkConsumerCommand;
import io.venation.cli.internal.command.link.LinkDeleteCommand;
import io.venation.cli.internal.command.link.LinkForgetCommand;
import io.venation.cli.internal.command.link.LinkGapCommand;
import io.venation.cli.internal.command.link.LinkListCommand;
import io.venation.cli.internal.command.link.LinkPromoteCommand;
import io.venation.cli.internal.command.link.LinkProveCommand;
import io.venation.cli.internal.command.link.LinkReadCommand;
import io.venation.cli.internal.command.link.LinkRetainCommand;
import io.venation.cli.internal.command.link.LinkRunCommand;
import io.venation.cli.internal.command.link.LinkSinkCommand;
import io.venation.cli.internal.command.link.LinkSourceCommand;
import io.venation.cli.internal.command.link.LinkStatusCommand;
import io.venation.cli.internal.command.link.LinkVerifyCommand;
import io.venation.cli.internal.command.link.LinkWriteCommand;
import io.venation.cli.internal.command.link.OrderCommand;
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
