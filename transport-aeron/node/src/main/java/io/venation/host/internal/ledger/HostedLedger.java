package io.venation.host.internal.ledger;

import io.venation.aeron.internal.CounterMetrics;
import io.venation.consensus.internal.ConsensusClusters;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.host.internal.byzantine.ByzantineMember;
import io.venation.host.internal.byzantine.CertificateFiles;
import io.venation.host.internal.byzantine.ProvenLies;
import io.venation.host.internal.cluster.ClusterCodec;
import io.venation.host.internal.cluster.ClusterSite;
import io.venation.host.internal.cluster.ClusterStreams;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.host.internal.cluster.EpochMember;
import io.venation.host.internal.cluster.LogCheck;
import io.venation.host.internal.cluster.MemberFiles;
import io.venation.host.internal.cluster.NodeChannels;
import io.venation.host.internal.cluster.UdpProbes;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.runtime.Founding;
import io.venation.host.internal.runtime.KeySigner;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.host.internal.runtime.ProtocolHost;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.TransactionMap;
import io.venation.metrics.Samples;
import io.venation.node.internal.Message;
import io.venation.node.internal.Signer;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.NodeKey;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Assembles, starts and stops one ledger of a node: the main one or a named one.
 *
 * <pre>
 *   submit ─► LedgerNode ─► ClusterClient ══► cluster ══► LedgerService ─► LedgerNode   at each member
 *                 ▲                                            │
 *                 └───────────── answers, receipts ────────────┘
 * </pre>
 *
 * <p>Thread-safe. The outcomes arrive on the thread of the ledger.
 */
public final class HostedLedger implements Ledger, AutoCloseable {
    private static final String EPOCHS = "epochs";
    private static final long KEEP_MS = 1_000;

    private final LedgerResources shared;

    /** See {@link #arguments}. */
    private final String arguments;

    private final NodeFiles directory;
    /** Contains only the first epoch. */
    private final EpochHistory founding;

    private final ClusterSite site;
    private final ProtocolHost host;
    private final LedgerFrames frames;
    private final LedgerMessages messages;
    private final EpochClusters clusters;
    private final CertificateFiles certificates;
    private final EpochPlan plan;
    private final LedgerReplica replica;
    private final ByzantineMember byzantine;
    private final LedgerProgress progress;
    private final LedgerLoop loop;
    private final MemberReports reports;
    private final UdpProbes probes;
    private final UdpCheck udp;
    private final LedgerDiagnosis diagnosis;
    private final LedgerMembers members;
    private final LedgerStates states;
    private volatile boolean isClosed;

    private HostedLedger(
            final LedgerResources shared,
            final NodeFiles directory,
            final EpochHistory founding,
            final ClusterStreams streams,
            final BiConsumer<Digest, byte[]> output,
            final String arguments)
            throws IOException {
        this.arguments = arguments;
        this.shared = shared;
        this.directory = directory;
        final ErrorHandler errors = shared.errors();
        final NanoClock clock = SystemNanoClock.INSTANCE;
        final NodeKey key = directory.keys().key();
        final Digest self = key.id().digest();
        final ProvenLies lies = new ProvenLies(directory.evidence(), errors);
        certificates = new CertificateFiles(directory.evidence(), founding.network(), errors);
        site = new ClusterSite(shared.driver(), shared.channels().name(), streams, directory.ledger(), errors);
        final MemberFiles files = new MemberFiles(directory, founding.network(), errors);

        replica = new LedgerReplica(errors);
        final NodeThread thread = replica.thread();
        final Signer signer = shared.signatures().wrap(self, new KeySigner(key, thread, this::runSignature));
        this.founding = new EpochHistory(founding.latest(), founding.nonce(), shared.signatures()::isValid);
        final ProtocolHost.Node parts = new ProtocolHost.Node(
                self, thread, directory, signer, clock, SystemEpochClock.INSTANCE, new SecureRandom(), errors);
        host = new ProtocolHost(parts, EPOCHS, new LedgerCodec(), output);
        clusters = new EpochClusters(
                site,
                shared.channels(),
                output,
                files,
                thread,
                clock,
                self,
                replica::node,
                () -> replica.store().force());
        byzantine = new ByzantineMember(parts, founding.network(), output, clusters, replica::node, lies, certificates);
        plan = new EpochPlan(
                thread, clock, clusters, self, replica::node, () -> lies.all().keySet());
        frames = new LedgerFrames(
                output, thread, replica::store, this::sources, shared.peers().counters());
        probes = new UdpProbes(site);
        udp = new UdpCheck(self, clusters, () -> history().latest().trust() == Epoch.Trust.MEMBERS, probes, output);
        diagnosis = new LedgerDiagnosis(self, shared.nodes(), () -> history().latest(), udp, streams, arguments);
        messages = new LedgerMessages(thread, frames, plan, udp, byzantine.consensus(), replica::node);

        progress = new LedgerProgress(clock);
        loop = new LedgerLoop(replica, clusters, byzantine.consensus(), site.turns(), progress, shared);
        final Dropouts dropouts = new Dropouts(self, directory.ledger(), clusters::describe, shared.warnings());
        reports = new MemberReports(self, clusters, plan, dropouts, progress, output);
        members = new LedgerMembers(replica, clusters, plan, self, shared.usesStore() && isMain());
        states = new LedgerStates(replica, this.founding, frames);
    }

    /**
     * Makes or checks a signature. If the members trust each other, the thread of the ledger does the work, because a thread switch takes
     * longer. Otherwise a virtual thread does it, so that a liar cannot keep the ledger busy.
     */
    private void runSignature(final Runnable work) {
        if (trustsNobody()) {
            Thread.startVirtualThread(work);
        } else {
            replica.thread().run(work);
        }
    }

    /**
     * Returns the nodes that may have the frames of a state. The members have new frames first. One that has just sent a message comes
     * before the others, because a request to a stopped member takes seconds.
     */
    private List<Digest> sources() {
        final Digest running = messages.lastVoter();
        return Stream.concat(
                        clusters.others().stream().sorted(Comparator.comparing(member -> !member.equals(running))),
                        shared.neighbours().get().stream())
                .distinct()
                .toList();
    }

    /** Starts the main ledger of a node. It closes the media driver, also if the start fails. */
    public static HostedLedger launch(
            final LedgerResources shared,
            final NodeFiles directory,
            final Founding founding,
            final Function<RootedStore, StateMachine> applications)
            throws IOException {
        final NodeChannels channels = shared.channels();
        final HostedLedger ledger;
        try {
            ledger = new HostedLedger(
                    shared, directory, founding.history(), ClusterStreams.MAIN, shared.peers()::send, "");
        } catch (final IOException e) {
            shared.driver().close();
            throw e;
        }
        try {
            ledger.site.startArchive(); // at each node, so that the user notices if the port is in use
        } catch (final RuntimeException e) {
            ledger.close();
            throw new IOException(
                    "cannot start the ledger at UDP port "
                            + channels.address(channels.name()).getPort() + ": " + e.getMessage(),
                    e);
        }
        return ledger.launch(applications);
    }

    /** Starts a named ledger beside this main one. Close it before this one. */
    HostedLedger launchNamed(final LedgerDefinition definition) throws IOException {
        final Digest id = definition.id();
        return new HostedLedger(
                        shared,
                        directory.of(definition),
                        Founding.history(definition.first(), definition.nonce()),
                        new ClusterStreams(definition.number()),
                        (to, message) -> shared.peers().send(to, ClusterCodec.wrap(id, message)),
                        " --ledger " + definition.name())
                .launch(map ->
                        new TransactionMap(map, id, Set.copyOf(definition.earlier()), shared.signatures()::isValid));
    }

    private HostedLedger launch(final Function<RootedStore, StateMachine> applications) throws IOException {
        try {
            replica.call(() -> start(applications));
            return this;
        } catch (final CompletionException e) {
            close();
            final String problem = String.valueOf(e.getCause().getMessage());
            final boolean namesFile = problem.startsWith(directory.path() + "/");
            throw new IOException(namesFile ? problem : directory.ledger() + ": " + problem, e);
        }
    }

    private boolean start(final Function<RootedStore, StateMachine> applications) {
        final FrameKernels kernels = Kernels.select();
        final ConsensusClusters consensus = byzantine.consensus();
        final Message state;
        final Message votes;
        try {
            state = readHistory();
            votes = byzantine.readVotes();
            replica.open(
                    StateStore.open(directory.ledger().resolve("store"), kernels, shared.errors()),
                    store -> new LedgerNode(
                            host,
                            founding,
                            store,
                            kernels,
                            applications,
                            frames.others(),
                            consensus,
                            shared.neighbours()));
        } catch (final IOException e) {
            throw new CompletionException(e);
        }
        consensus.onStart(votes);
        replica.node().onStart(state);
        keep();
        loop.turn();
        return true;
    }

    /** Reads the epochs. Other nodes can prove them again. But without them, a lone member would free the only copy of its state. */
    private Message readHistory() throws IOException {
        final Path file = directory.stateFile(EPOCHS);
        if (directory.intactState(EPOCHS) == null) {
            final Epoch joined = MemberFiles.namedEpoch(directory);
            if (joined != null
                    && joined.number() > 1
                    && joined.members().size() == 1
                    && !EpochMember.directory(site, founding.latest()).exists()
                    && Files.exists(directory.ledger().resolve("store"))) {
                throw new IOException(file + ": is missing or damaged. Restore it from a copy");
            }
            if (Files.exists(file)) {
                Files.move(
                        file, directory.ledger().resolve(LogCheck.LOST + EPOCHS), StandardCopyOption.REPLACE_EXISTING);
                shared.errors()
                        .onError(new IOException(file
                                + ": was damaged. The node rebuilds it, without provisional writes that only it had"));
            }
        }
        return host.state();
    }

    /**
     * Keeps the connections to the nodes of the clusters, because their keys encrypt the datagrams. Ends the clusters that the
     * ledger no longer needs.
     */
    private void keep() {
        replica.thread().after(KEEP_MS, this::keep);
        clusters.allow();
        clusters.others().forEach(shared.peers()::keep);
        reports.announce(replica.node());
        clusters.endOthers();
        plan.renew(byzantine.consensus().roundCount(replica.node().history().latest()));
        byzantine.collectEvidence();
        members.updateChanges();
        udp.check();
        diagnosis.warn(shared.warnings());
    }

    public LedgerDiagnosis diagnosis() {
        return diagnosis;
    }

    public LedgerMembers members() {
        return members;
    }

    public LedgerStates states() {
        return states;
    }

    public ProvisionalChanges provisional() {
        return new ProvisionalChanges(replica);
    }

    /** Returns whether this is the main ledger of the network. */
    public boolean isMain() {
        return site.streams().equals(ClusterStreams.MAIN);
    }

    /** Returns whether the members of the ledger do not trust each other, as far as this node knows. */
    public boolean trustsNobody() {
        return replica.node().history().latest().trust() == Epoch.Trust.NOBODY;
    }

    @Override
    public long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        return loop.commands().submit(command, offset, length, withReceipt, then);
    }

    /** Returns the end of a command that selects this ledger, for messages. */
    public String arguments() {
        return arguments;
    }

    /** Returns the epochs that this node knows. Any thread. */
    public EpochHistory history() {
        return replica.node().history();
    }

    /**
     * Returns a state with all commands that have an outcome. An empty command changes nothing, and its receipt contains such a state.
     *
     * @throws IOException if the ledger does not answer.
     */
    public StateProof latest() throws IOException {
        return states.proof(latestReceipt());
    }

    /** Returns the receipt from which {@link #latest} makes its proof. */
    public CommitReceipt latestReceipt() throws IOException {
        return LedgerTimeouts.awaitRead(submit(new UnsafeBuffer(new byte[0]), true), diagnosis::remedy)
                .receipt();
    }

    /**
     * Waits for the result of a change.
     *
     * @throws IOException if it fails, or does not arrive. The message is one line for the user.
     */
    public <T> T await(final CompletableFuture<T> result) throws IOException {
        return LedgerTimeouts.await(result, diagnosis::remedy);
    }

    /** Returns the member that leads the others, or null if this node has no connection to it. */
    public Digest leader() {
        return loop.leader();
    }

    /** Returns what other members have done to deceive this one, and the files that prove it. */
    public Map<Digest, String> lies() {
        return byzantine.lies();
    }

    /**
     * Submits a command.
     *
     * @return the outcome. It fails if too many commands wait, or if the outcome is unknown.
     */
    @SuppressWarnings("ReferenceEquality") // UNKNOWN is a sentinel
    public CompletableFuture<Outcome> submit(final DirectBuffer command, final boolean withReceipt) {
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        final long position = submit(command, 0, command.capacity(), withReceipt, outcome -> {
            if (outcome == Outcome.UNKNOWN) {
                result.completeExceptionally(
                        new IOException("the ledger has removed the client of this node. The command"
                                + " may have taken effect. Read the entry before you try again"));
            } else {
                result.complete(outcome);
            }
        });
        if (position == BACK_PRESSURED) {
            result.completeExceptionally(new IOException("too many commands wait for the ledger. Try again"));
        }
        return result;
    }

    /**
     * Adds the metrics of this ledger and of the media driver. Does not wait for the thread of the ledger.
     *
     * @param nodes all known nodes.
     */
    public void addTo(final Samples samples, final List<Member> nodes) {
        progress.addTo(samples, nodes, loop.commands().waitingCount());
        synchronized (shared) {
            if (!isClosed) {
                new CounterMetrics(shared.driver().aeron()).addTo(samples);
            }
        }
    }

    /** Returns why the media driver can no longer work, or null. */
    public String driverFailure() {
        return shared.driver().failure();
    }

    /** Returns the receiver of messages from other nodes. */
    public LedgerMessages messages() {
        return messages;
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        clusters.endMembers();
        replica.call(() -> {
            clusters.endClients();
            CloseHelper.quietClose(probes);
            CloseHelper.quietClose(replica.store());
            replica.thread().end(); // the next action could be for a message, and read the memory of the closed store
            return true;
        });
        CloseHelper.quietCloseAll(host, byzantine, replica.thread(), certificates, frames, site);
        if (isMain()) {
            synchronized (shared) { // addTo reads the memory of the driver
                shared.driver().close();
            }
        }
    }
}
