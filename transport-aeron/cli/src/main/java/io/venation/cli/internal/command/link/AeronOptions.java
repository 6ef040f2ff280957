package io.venation.cli.internal.command.link;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.venation.cli.internal.option.OptionRules;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines the options that {@code --from-aeron} and {@code --to-aeron} share, and checks their channels. */
final class AeronOptions {
    static final String FROM = "--from-aeron";
    static final String TO = "--to-aeron";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--stream-id", paramLabel = "N", description = "Id of the Aeron stream.")
    private Integer streamId;

    @Option(
            names = "--aeron-dir",
            paramLabel = "DIR",
            description =
                    "Directory of the running media driver (default: the system property aeron.dir, or else Aeron's default).")
    private Path directory;

    @Option(
            names = "--open",
            description =
                    "Allow a UDP channel, which is open to all users, also on loopback. Use it only in a closed network.")
    private boolean isOpen;

    /** Returns the stream of {@code --from-aeron}, or null if the channel is null. */
    AeronStream source(final String channel) {
        if (!isChosen(FROM, channel, "--lines --framed --positions --last-position")) {
            return null;
        }
        final ChannelUri uri = parse(FROM, channel);
        if (!Boolean.parseBoolean(uri.get(CommonContext.RELIABLE_STREAM_PARAM_NAME, "true"))) {
            throw usage(FROM + "=" + channel
                    + ": Aeron would hide lost messages as padding. Remove the parameter `reliable`");
        }
        // The driver can have other defaults.
        uri.put(CommonContext.RELIABLE_STREAM_PARAM_NAME, "true");
        uri.put(CommonContext.TETHER_PARAM_NAME, uri.get(CommonContext.TETHER_PARAM_NAME, "true"));
        return stream(channel, uri);
    }

    /** Returns the stream of {@code --to-aeron}, or null if the channel is null. */
    AeronStream target(final String channel) {
        if (!isChosen(TO, channel, "--lines --framed")) {
            return null;
        }
        final ChannelUri uri = parse(TO, channel);
        if (!uri.prefix().isEmpty()) {
            throw usage(TO + "=" + channel + ": a spy cannot publish. Remove `aeron-spy:`");
        }
        return stream(channel, uri);
    }

    private boolean isChosen(final String option, final String channel, final String conflicts) {
        new OptionRules(spec)
                .needs("--stream-id --aeron-dir --open", option)
                .excludes(option, conflicts)
                .needs(option, "--stream-id");
        return channel != null;
    }

    private ChannelUri parse(final String option, final String channel) {
        final ChannelUri uri;
        try {
            uri = ChannelUri.parse(channel);
        } catch (final IllegalArgumentException | IllegalStateException e) {
            throw usage(option + "=" + channel
                    + ": must be an Aeron channel, like aeron:ipc or aeron:udp?endpoint=localhost:40123");
        }
        if (uri.prefix().isEmpty()
                && CommonContext.MDC_CONTROL_MODE_MANUAL.equals(uri.get(CommonContext.MDC_CONTROL_MODE_PARAM_NAME))) {
            throw usage(option + "=" + channel
                    + ": the command adds no destinations. Give an endpoint, or control-mode=dynamic");
        }
        if (!isOpen && uri.isUdp() && uri.prefix().isEmpty()) { // Aeron's driver does not check the users on loopback
            throw usage(option + "=" + channel
                    + ": is not encrypted, so other users and machines could read and change the stream."
                    + " Use aeron:ipc, or add --open in a closed network");
        }
        return uri;
    }

    private AeronStream stream(final String channel, final ChannelUri uri) {
        return new AeronStream(
                "stream " + streamId + " of " + channel,
                uri.toString(),
                streamId,
                uri.isUdp() && uri.prefix().isEmpty(),
                directory == null ? Path.of(CommonContext.getAeronDirectoryName()) : directory);
    }

    private ParameterException usage(final String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
