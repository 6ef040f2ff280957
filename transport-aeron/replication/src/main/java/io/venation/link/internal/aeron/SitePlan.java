package io.venation.link.internal.aeron;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.PlaneContext;
import io.venation.frame.internal.PrintableText;
import io.venation.journal.Retention;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.Failover;
import io.venation.link.internal.site.StreamDirectories;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.NodeAddress;
import io.venation.session.SessionEndpoint;
import io.venation.session.TcpFallback;
import io.venation.store.internal.HostName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;
import org.slf4j.LoggerFactory;

/** Contains what a site runs, and with which settings. Its builder fills it, and the commands add their further options. One thread. */
public final class SitePlan implements Cloneable {
    /** The halves have fixed roles. So they make no decisions, and both can run on one directory. */
    public enum Part {
        /** Serves each stream, and follows the best peer while it is a copy. */
        WHOLE,
        /** Only serves the streams, and creates the missing ones. */
        SOURCE,
        /** Only copies the streams from its one peer. */
        SINK
    }

    /** Lets a command start its other services after the journals are open, and before the site reports that it runs. */
    @FunctionalInterface
    public interface Preparation {
        /** Returns the agent that the site's thread runs, so that a status page can watch its turns. */
        Agent prepare(LinkAgent link) throws IOException;
    }

    /** Returns the present address of a peer. It can wait for the name service. Any thread. */
    @FunctionalInterface
    public interface Resolver {
        SessionEndpoint endpoint() throws IOException;
    }

    public Part part = Part.WHOLE;
    public StreamDirectories directories;

    /** For a sink: the source's name for the stream of each directory, or none. The source chooses for an empty name. */
    public List<String> sourceNames = List.of();

    /** Identifies the site to peers without keys. Null chooses the address, with the host name for a wildcard. */
    public String name;

    /** Null if the site only connects to its peers. */
    public SessionEndpoint endpoint;

    /** The other sites, each by the name under which it is trusted, or else by its address. */
    public SequencedMap<String, Resolver> peers = new LinkedHashMap<>();

    /** Null if the connections are open. */
    public KeyDirectory keys;

    public TcpFallback tcp = TcpFallback.ofProperties();

    /** Bytes of a datagram, or 0 to choose them by the peer's host. */
    public int mtu;

    public boolean creates;
    public boolean rewinds;
    public boolean restarts;

    /** For a sink: if a frame repeats an earlier one, the source sends only its receipt. */
    public boolean deduplicates;

    public Retention retention = Retention.ALL;

    /** Null without automatic failover. */
    public Failover failover;

    /** A command sets both. Otherwise the builder takes them from a plane. */
    public EmbeddedDriver driver;

    public PlaneContext context;

    /** Runs a plane that has no threads. */
    public IntSupplier invoker = () -> 0;

    /** Whether the driver's counters show the frames of all sessions. */
    public boolean countsFrames;

    /** Receives one line for each event. */
    public Consumer<String> log =
            event -> LoggerFactory.getLogger("io.venation.log.Site").info("{}", event);

    public Preparation preparation = link -> link;

    /** Returns the same settings, so that a builder can start a site again. */
    public SitePlan copy() {
        try {
            final SitePlan copy = (SitePlan) super.clone();
            copy.peers = new LinkedHashMap<>(peers);
            return copy;
        } catch (final CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Adds a peer. Its host is resolved for each connection, because addresses can change. */
    public void addPeer(final String text, final NodeAddress address, final int receivePort) {
        peers.put(
                Objects.requireNonNullElse(address.node(), text),
                () -> SessionEndpoint.to(address.host(), address.port(), mtu, Long.MAX_VALUE, receivePort)
                        .of(address.node()));
    }

    /** Returns the name of the stream of each directory. */
    public List<String> streamNames(final List<Path> listed) {
        return sourceNames.isEmpty()
                ? listed.stream().map(LinkProtocol::streamName).toList()
                : sourceNames;
    }

    /** Returns the checked name of the site. */
    String siteName() throws IOException {
        final String chosen = name == null ? defaultName() : name;
        if (!PeerStatus.isName(chosen)) {
            throw new IllegalArgumentException("name=" + PrintableText.of(chosen) + ": must have 1.."
                    + PeerStatus.NAME_LIMIT + " bytes of printable text");
        }
        return chosen;
    }

    private String defaultName() throws IOException {
        if (keys != null) {
            return "site"; // each peer uses the name under which it trusts this site
        }
        if (endpoint == null) {
            return HostName.get();
        }
        final InetSocketAddress own = endpoint.address();
        return own.getAddress().isAnyLocalAddress() ? HostName.get() + ":" + own.getPort() : endpoint.name();
    }
}
