package io.venation.cli.internal.option;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Amount;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.security.internal.CipherWarmUp;
import io.venation.security.internal.EarlySocket;
import io.venation.session.NodeConnections;
import io.venation.session.SessionEndpoint;
import io.venation.session.TcpFallback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;
import picocli.CommandLine.TypeConversionException;

/** Defines the options that choose how a command protects its connections: with the keys of this node, or not at all. */
public final class NetworkOption {
    /** An IP address, which is not the name of a node. */
    private static final Pattern ADDRESS = Pattern.compile("[\\d.]+|.*:.*");

    @Spec(Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description =
                    "Authenticate and encrypt with the key and the trusted nodes in this directory, on loopback too"
                            + " (default: ~/.config/venation/keys outside loopback, on loopback no keys, and only this user and root).")
    private Path directory;

    @Mixin
    private PasswordOption password;

    @Option(
            names = "--open",
            description =
                    "Neither authenticate nor encrypt, and admit all users of this machine. Both ends need this option. Use"
                            + " it only in a closed network.")
    private boolean isOpen;

    /** Null if the option is absent. */
    private TcpFallback tcp;

    @Option(
            names = "--tcp",
            paramLabel = "WHEN",
            description =
                    "When data travels over the TCP connection instead of UDP: auto (while UDP is blocked, the default),"
                            + " never or always. Needs keys.")
    void tcp(final String value) {
        try {
            tcp = TcpFallback.valueOf(value.toUpperCase(Locale.ROOT));
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--tcp=" + value + ": must be auto, never or always", e);
        }
    }

    public TcpFallback tcp() {
        return tcp == null ? TcpFallback.ofProperties() : tcp;
    }

    private KeyDirectory keys;

    /** See {@link #clientKeys}; null if there is none. */
    private EarlySocket early;

    private HostPort earlyAddress;

    private Path directory() {
        return directory == null ? KeyDirectory.defaultPath() : directory;
    }

    /**
     * Returns the address of a peer.
     *
     * @param text {@code HOST:PORT}, or as for {@link #node}.
     * @return the address, with the node if the text is a name.
     */
    public HostPort peer(final String text) throws IOException {
        final HostPort node = node(text);
        if (node != null) {
            return node;
        }
        try {
            return new HostPort.Converter().convert(text);
        } catch (final TypeConversionException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    text.indexOf(':') >= 0
                            ? text + ": " + e.getMessage()
                            : text + ": must be HOST:PORT, or a trusted node with an address. To add the address:"
                                    + " venation keys trust NAME ID --at HOST:PORT",
                    e);
        }
    }

    /**
     * Returns the address of a trusted node.
     *
     * @param text {@code NAME}, or {@code NAME:PORT} for another port.
     * @return null if no trusted node with an address has this name.
     */
    public HostPort node(final String text) throws IOException {
        final HostPort given = HostPort.orNull(text);
        if (given != null && (isOpen || ADDRESS.matcher(given.host()).matches())) {
            return null;
        }
        final String name = given == null ? text : given.host();
        final TrustedNode node =
                PasswordOption.withoutPassword(directory()).trusted().find(name);
        final HostPort address = node == null ? null : HostPort.orNull(node.address());
        return address == null
                ? null
                : new HostPort(address.host(), given == null ? address.port() : given.port(), name);
    }

    /**
     * Returns the keys for connections from or to an address. The address of the listener decides. Outside loopback, this
     * method also starts the {@link CipherWarmUp}.
     *
     * @param address of the listener.
     * @param danger  what others can do without keys, a verb phrase for a warning; null for no warning.
     * @return null if the connections are open.
     */
    public KeyDirectory keys(final HostPort address, final String danger) throws IOException {
        return keys(address, danger, false);
    }

    /** Returns the keys, as {@link #keys} does. Outside loopback, also opens the TCP connection for {@link #connect}. */
    public KeyDirectory clientKeys(final HostPort address, final String danger) throws IOException {
        return keys(address, danger, true);
    }

    private KeyDirectory keys(final HostPort address, final String danger, final boolean connects) throws IOException {
        final InetAddress resolved = connects ? address.address() : null; // each connection resolves the host again
        final boolean isLoopback = ChannelKeys.isLoopback(address.host());
        if (isOpen && (directory != null || address.node() != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    directory != null
                            ? "Use either --keys or --open, not both"
                            : "--open: give HOST:PORT instead of " + address.node()
                                    + ", which is identified by its key");
        }
        if (isOpen || directory == null && address.node() == null && isLoopback) {
            if (tcp == TcpFallback.ALWAYS) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--tcp=always: a connection without keys has no TCP. "
                                + (isOpen ? "Remove --open" : "Add --keys DIR"));
            }
            if (!isLoopback && danger != null) {
                Console.of(spec)
                        .error("warning: " + address.host()
                                + " is not loopback and this link is unauthenticated: anyone who reaches the port can "
                                + danger);
            }
            return null;
        }
        if (!isLoopback) {
            if (connects && keys == null) {
                early = new EarlySocket(new InetSocketAddress(resolved, address.port()), SystemNanoClock.INSTANCE);
                earlyAddress = address;
            }
            CipherWarmUp.start();
        }
        if (keys == null) {
            keys = password.open(Console.of(spec), directory());
        }
        return keys;
    }

    /** Refuses the options that need keys, if no connection of the command has any. Call this after the last call of {@link #keys}. */
    public void refuseUnused() {
        new OptionRules(spec).unused("--password-file --tcp=auto", keys == null, "without keys");
    }

    /** Returns whether a command has these options, and was given {@code --open}. */
    public static boolean isOpen(final CommandSpec command) {
        return command.mixins().values().stream()
                .anyMatch(mixin -> mixin.userObject() instanceof final NetworkOption network && network.isOpen);
    }

    /** Lets a driver without streams serve all users of this machine, if the command has {@code --open}. Returns the driver. */
    public EmbeddedDriver admitUsers(final EmbeddedDriver driver) {
        if (isOpen) {
            NetworkPaths.of(driver.aeron()).localUsers().isOpen(true);
        }
        return driver;
    }

    /** Calls {@link #admitUsers}, and returns the connections of the driver. The keys and the result are null if the connections are open. */
    public NodeConnections connections(final EmbeddedDriver driver, final KeyDirectory keys) {
        admitUsers(driver);
        return keys == null ? null : new NodeConnections(driver, keys, SystemNanoClock.INSTANCE, tcp());
    }

    /**
     * Starts to connect to a listener. The caller then starts the driver: {@link HostPort#launchDriver(LineOptions,
     * NodeConnections)}. The keys and the result are null if the connections are open.
     */
    public NodeConnections connect(final HostPort address, final SessionEndpoint listener, final KeyDirectory own) {
        final EarlySocket socket = address.equals(earlyAddress) ? early : null;
        earlyAddress = null;
        return own == null ? null : NodeConnections.begin(listener, socket, own, SystemNanoClock.INSTANCE, tcp());
    }

    /** Returns the part of a greeting that tells how many nodes can connect, for example {@code " from 1 trusted node"}. */
    public static String trusted(final String preposition, final KeyDirectory keys) throws IOException {
        if (keys == null) {
            return "";
        }
        final int count = keys.trusted().nodes().size();
        return " " + preposition + " " + Amount.count(count, "trusted node")
                + (count == 0 ? " (to add one: venation keys trust NAME ID" + keys.option() + ")" : "");
    }
}
