package io.venation.sim.internal.ledger;

import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.TransactionClient;
import io.venation.ledger.TransactionOutcome;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.ledger.internal.LedgerIntroduction;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.OldLocks;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.ledger.internal.TransactionCommand;
import io.venation.ledger.internal.TransactionMap;
import io.venation.ledger.internal.TransactionTable;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.BankTransfers.Account;
import io.venation.sim.internal.ledger.BankTransfers.Transfer;
import io.venation.store.RootedStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Transfers money between the accounts of two or three ledgers. Clients, members and whole ledgers stop, the members change, commands
 * arrive twice or minutes late, and parts of each command are copied into others. Still, each transfer happens in all its ledgers or in
 * none, and the transfers have an order that agrees with real time.
 */
public class BankScenario implements Scenario {
    private static final int MOST_NODES = 3;
    private static final int ACCOUNT_COUNT = 2;
    private static final long FAULTY_MS = 60_000;
    private static final int TRANSFER_COUNT = 60;
    private static final int READ_COUNT = 6;
    private static final int HAND_OVER_COUNT = 3;
    private static final long PROPOSAL_MS = 2_000;
    private static final long LONGEST_LIFE_MS = 20_000;
    private static final long LONGEST_OUTAGE_MS = 20_000;
    private static final long SHORTEST_REPEAT_MS = 2_000;
    private static final long LONGEST_REPEAT_MS = 40_000;
    private static final long LONGEST_ATTACK_MS = 1_000;
    private static final long READ_MS = 200;
    private static final int MOST_STEPS = 12;
    private static final int LOSS_INTERVAL = 10;
    /** One of so many ledgers restarts its members often, and one of so many runs has late copies. Both take long to simulate. */
    private static final int COSTLY_INTERVAL = 16;
    /** One of so many clients has a timeout. The others wait without a limit, so the scenario detects a ledger that never answers. */
    private static final int TIMEOUT_INTERVAL = 4;

    /** Each ledger has a fault directly after one of its first so many commands. */
    private static final int FAULTY_STEPS = 80;

    private static final long LONGEST_FAULT_DELAY_MS = 200;

    /** In some runs, a copy of each command arrives at this time. */
    private static final long LATE_MS = 150_000;

    /** A ledger of the bank. */
    private final class Branch {
        private final int index;
        private final List<Digest> nodes = new ArrayList<>();
        private final EpochHistory founding;
        private final Digest id;
        private final ModelLedger ledger;
        /** Commands that clients have sent. */
        private final List<TransactionCommand> sent = new ArrayList<>();

        /** Number of commands that this ledger receives before its fault. */
        private int stepsBeforeFault;

        Branch(final World world, final int index) {
            this.index = index;
            stepsBeforeFault = world.random().nextInt(FAULTY_STEPS);
            for (int i = world.random().nextInt(MOST_NODES); i >= 0; i--) {
                nodes.add(world.newId());
            }
            founding = new EpochHistory(nodes.getFirst(), nodes.getFirst(), world::isValid);
            id = founding.network();
            ledger = new ModelLedger(world, (host, store, kernels, others, clusters) -> {
                hosts.put(host.self(), host);
                final LedgerNode node =
                        new LedgerNode(
                                host,
                                founding,
                                store,
                                kernels,
                                mapStore -> BankScenario.this.map(mapStore, id, ledgers(), world::isValid),
                                others,
                                clusters,
                                () -> nodes.stream()
                                        .filter(other -> !other.equals(host.self()))
                                        .toList()) {
                            @Override
                            public ReplicatedStateMachine machine(
                                    final EpochHistory history, final Epoch epoch, final StateMachine map) {
                                return super.machine(
                                        history,
                                        epoch,
                                        transfers.new RecordingMap((TransactionMap) map, index, epoch.number()));
                            }
                        };
                final TransactionClient client = client(host, new Process(world, host.self(), Integer.MAX_VALUE));
                clients.put(host.self(), client);
                new OldLocks(client, id, () -> map(node, host.self())).start();
                return node;
            });
        }

        private CertifiedMap map(final LedgerNode node, final Digest self) {
            final LedgerState state = node.localState();
            return state == null ? null : new CertifiedMap(state, digest -> ledger.frame(self, digest));
        }

        /** Returns a running node, or null. */
        private LedgerNode node(final World world) {
            final List<LedgerNode> running = ledger.running();
            return running.isEmpty() ? null : running.get(world.random().nextInt(running.size()));
        }

        /** Returns the latest state that a node has, or null. */
        private LedgerState state() {
            return ledger.running().stream()
                    .map(LedgerNode::localState)
                    .filter(state -> state != null)
                    .max(Comparator.comparingLong(LedgerState::height))
                    .orElse(null);
        }

        private CertifiedMap map() {
            final LedgerState state = state();
            return state == null ? null : new CertifiedMap(state, ledger::frame);
        }

        private EpochHistory history() {
            return ledger.running().stream()
                    .map(LedgerNode::history)
                    .max(Comparator.comparingLong(history -> history.latest().number()))
                    .orElse(founding);
        }
    }

    /** A process that uses the ledgers. It stops with its node, or before one of its steps. */
    private final class Process {
        private final World world;
        private final Digest node;
        private final int life;
        private int stepCount;

        Process(final World world, final Digest node, final int stepCount) {
            this.world = world;
            this.node = node;
            life = world.startCount(node);
            this.stepCount = stepCount;
        }

        boolean isRunning() {
            return stepCount > 0 && world.startCount(node) == life && world.protocol(node, Protocol.class) != null;
        }
    }

    /** Passes the commands of a process to the nodes of a ledger. */
    private record Line(Process process, Branch branch) implements Ledger {
        @Override
        public long submit(
                final DirectBuffer command,
                final int offset,
                final int length,
                final boolean withReceipt,
                final Consumer<Outcome> then) {
            process.stepCount--;
            if (process.isRunning()) {
                final byte[] bytes = new byte[length];
                command.getBytes(offset, bytes);
                final boolean[] isAnswered = {false};
                send(bytes, isAnswered, outcome -> {
                    if (!isAnswered[0] && process.isRunning()) {
                        isAnswered[0] = true;
                        then.accept(outcome);
                    }
                });
                attack(bytes);
                if (branch.stepsBeforeFault-- == 0) {
                    process.world.after(
                            process.world.random().nextLong(LONGEST_FAULT_DELAY_MS),
                            () -> interrupt(process.world, branch));
                }
            }
            return 0;
        }

        /** Sends a command to any node. Loses some answers. Sends it again if there is no answer, and sometimes also if there is one. */
        private void send(final byte[] command, final boolean[] isAnswered, final Consumer<Outcome> then) {
            final World world = process.world;
            final LedgerNode node = branch.node(world);
            if (node != null) {
                final boolean isLost = isFaulty(world) && world.random().nextInt(LOSS_INTERVAL) == 0;
                node.submit(new UnsafeBuffer(command), 0, command.length, true, isLost ? outcome -> {} : then);
            }
            world.after(world.random().nextLong(SHORTEST_REPEAT_MS, LONGEST_REPEAT_MS), () -> {
                if (!isAnswered[0] && process.isRunning() || world.random().nextInt(8) == 0) {
                    send(command, isAnswered, then);
                }
            });
        }

        /** Replays a command into another transaction, and a command of that one into this transaction. */
        private void attack(final byte... command) {
            if (!TransactionCommand.isStep(command[0]) || LedgerIntroduction.isIntroduction(command[0])) {
                return;
            }
            final World world = process.world;
            final TransactionCommand own = TransactionCommand.parse(new UnsafeBuffer(command));
            final List<TransactionCommand> others = branch.sent.stream()
                    .filter(other -> !other.id().equals(own.id()))
                    .toList();
            branch.sent.add(own);
            if (!others.isEmpty()) {
                replay(own, others.getLast());
                replay(others.get(world.random().nextInt(others.size())), own);
            }
        }

        /** Sends a command with the id and the plan of another one. Skips {@code ABORT}, because any client may abort any transaction. */
        private void replay(final TransactionCommand replayed, final TransactionCommand target) {
            final World world = process.world;
            final byte[] mixed = new TransactionCommand(
                            replayed.step(),
                            target.id(),
                            world.random().nextBoolean() ? target.commands() : replayed.commands(),
                            replayed.receipts(),
                            target.plan())
                    .toBytes();
            world.after(world.random().nextLong(LONGEST_ATTACK_MS), () -> {
                final LedgerNode node = branch.node(world);
                if (node != null && replayed.step() != TransactionStep.ABORT) {
                    node.submit(new UnsafeBuffer(mixed), 0, mixed.length, false, outcome -> {});
                }
            });
        }
    }

    private final Map<Digest, Host> hosts = new HashMap<>();
    /** By node: its own client. It stops only with the node. */
    private final Map<Digest, TransactionClient> clients = new HashMap<>();
    /** Transfers without an outcome. */
    private final Map<Transfer, Process> unfinished = new HashMap<>();

    private final List<Branch> branches = new ArrayList<>();
    private BankTransfers transfers;
    private String violation;
    /** The run does not end before this time. */
    private long endMs;

    /** Creates the scenario for one run. */
    public BankScenario() {}

    /** Creates the map of a member. Tests plant bugs here. */
    protected TransactionMap map(
            final RootedStore store,
            final Digest ledger,
            final Set<Digest> partners,
            final Predicate<Certificate> signatures) {
        return new TransactionMap(store, ledger, partners, signatures);
    }

    /** Returns what a client concludes from an outcome. Tests plant bugs here. */
    protected TransactionOutcome.Kind concluded(final TransactionOutcome outcome) {
        return outcome.kind();
    }

    @Override
    public MessageCodec codec() {
        return new LedgerCodec();
    }

    @Override
    public void start(final World world) {
        final int ledgerCount = world.random().nextInt(2, 4);
        final List<Account> accounts = new ArrayList<>();
        for (int i = 0; i < ledgerCount * ACCOUNT_COUNT; i++) {
            accounts.add(new Account(i % ledgerCount, (byte) (1 + i)));
        }
        transfers = new BankTransfers(ledgerCount, accounts);
        for (int i = 0; i < ledgerCount; i++) {
            branches.add(new Branch(world, i));
        }
        for (final Branch branch : branches) {
            branch.nodes.forEach(node -> world.add(node, null, branch.ledger::start));
            for (int i = world.random().nextInt(HAND_OVER_COUNT); i > 0; i--) {
                world.after(world.random().nextLong(FAULTY_MS), () -> replaceMembers(world, branch));
            }
            world.after(world.random().nextLong(2 * FAULTY_MS), () -> stop(world, branch.nodes));
            if (world.random().nextInt(COSTLY_INTERVAL) > 0) {
                branch.ledger.restartOnlyAfterCrashes();
            }
        }
        if (world.random().nextInt(COSTLY_INTERVAL) == 0) {
            endMs = LATE_MS + LONGEST_OUTAGE_MS;
            world.after(LATE_MS, () -> branches.forEach(branch -> repeatAll(world, branch)));
        }
        for (int i = 0; i < TRANSFER_COUNT; i++) {
            world.after(world.random().nextLong(FAULTY_MS), () -> transfer(world));
        }
        for (int i = 0; i < READ_COUNT; i++) {
            world.after(world.random().nextLong(FAULTY_MS), () -> read(world));
        }
    }

    /** Sends all commands of transactions again, in another order. */
    private static void repeatAll(final World world, final Branch branch) {
        Collections.shuffle(branch.sent, world.random());
        for (final TransactionCommand command : branch.sent) {
            final byte[] bytes = command.toBytes();
            branch.node(world).submit(new UnsafeBuffer(bytes), 0, bytes.length, false, outcome -> {});
        }
    }

    private Set<Digest> ledgers() {
        return branches.stream().map(branch -> branch.id).collect(Collectors.toSet());
    }

    private static boolean isFaulty(final World world) {
        return world.nanoTime() < TimeUnit.MILLISECONDS.toNanos(FAULTY_MS);
    }

    /** Stops one node or all of them, or replaces the members, while a ledger works on a step of a transaction. */
    private static void interrupt(final World world, final Branch branch) {
        if (!isFaulty(world)) {
            return;
        }
        switch (world.random().nextInt(3)) {
            case 0 -> stop(world, List.of(branch.nodes.get(world.random().nextInt(branch.nodes.size()))));
            case 1 -> stop(world, branch.nodes);
            default -> replaceMembers(world, branch);
        }
    }

    /** Stops nodes for some time. */
    private static void stop(final World world, final List<Digest> nodes) {
        if (isFaulty(world)) {
            for (final Digest node : nodes) {
                world.crash(node);
                world.after(world.random().nextLong(LONGEST_OUTAGE_MS), () -> world.start(node));
            }
        }
    }

    private static void replaceMembers(final World world, final Branch branch) {
        final List<Digest> next = new ArrayList<>(branch.nodes);
        next.removeIf(node -> world.random().nextBoolean());
        replaceMembers(
                world,
                branch,
                next.isEmpty() ? branch.nodes : next,
                branch.history().latest().number());
    }

    /** Lets a member replace the members, again and again until the next epoch begins. */
    private static void replaceMembers(
            final World world, final Branch branch, final List<Digest> next, final long epoch) {
        if (branch.history().latest().number() == epoch) {
            final LedgerNode node = branch.node(world);
            if (node != null) {
                node.replaceMembers(next);
            }
            world.after(PROPOSAL_MS, () -> replaceMembers(world, branch, next, epoch));
        }
    }

    /** Returns a client for all ledgers. */
    private TransactionClient client(final Host host, final Process process) {
        final RandomGenerator random = process.world.random();
        final long timeoutMs =
                random.nextInt(TIMEOUT_INTERVAL) == 0 ? random.nextLong(1_000, LONGEST_LIFE_MS) : Long.MAX_VALUE;
        final TransactionClient client =
                new TransactionClient(host, random.nextLong(1_000, LONGEST_LIFE_MS), timeoutMs);
        branches.forEach(branch -> client.add(new Line(process, branch), branch::history));
        return client;
    }

    /** Returns the host of a running node, or null. */
    private Host host(final World world) {
        final Digest node =
                world.nodes().get(world.random().nextInt(world.nodes().size()));
        return world.protocol(node, Protocol.class) == null ? null : hosts.get(node);
    }

    /** Moves money between two accounts, and reads a third one. Some clients use only one account, without a transaction. */
    private void transfer(final World world) {
        final Host host = host(world);
        if (host == null) {
            return;
        }
        final Transfer transfer = transfers.next(world.nanoTime());
        final List<Account> accounts = new ArrayList<>(transfers.accounts);
        Collections.shuffle(
                accounts, world.random()); // so that each of two transfers can read what the other one writes
        accounts.subList(3, accounts.size()).clear();
        final Account from = accounts.get(0);
        final Account to = accounts.get(1);
        final int stepCount = world.random().nextInt(3) == 0 ? world.random().nextInt(MOST_STEPS) : Integer.MAX_VALUE;
        final Process process = new Process(world, host.self(), stepCount);
        unfinished.put(transfer, process);
        if (world.random().nextInt(4) == 0) {
            final byte[] seen = transfers.values(from).getLast();
            transfer.reads.put(from, seen);
            transfer.write(from, BankTransfers.balance(seen));
            put(new Line(process, branches.get(from.ledger())), from, transfer);
            return;
        }
        accounts.forEach(
                account -> transfer.reads.put(account, transfers.values(account).getLast()));
        final long amount = world.random().nextLong(10);
        transfer.write(from, BankTransfers.balance(transfer.reads.get(from)) - amount);
        transfer.write(to, BankTransfers.balance(transfer.reads.get(to)) + amount);
        final DistributedTransaction transaction = new DistributedTransaction(
                stepCount == Integer.MAX_VALUE ? clients.get(host.self()) : client(host, process));
        transfer.reads.forEach((account, value) ->
                transaction.expect(branches.get(account.ledger()).id, new byte[] {account.key()}, value));
        transfer.writes.forEach((account, value) ->
                transaction.put(branches.get(account.ledger()).id, new byte[] {account.key()}, value));
        final byte[][] id = {null};
        transaction.onAttempt(next -> id[0] = process.isRunning() ? next : id[0]);
        world.after(world.random().nextLong(LONGEST_LIFE_MS), () -> {
            if (id[0] != null && transfer.outcome == null && !process.isRunning()) {
                ask(world, id[0], transfer);
            }
        });
        final Consumer<TransactionOutcome> then = outcome -> {
            if (!process.isRunning()) {
                return;
            }
            end(world, transfer, outcome);
            if (transfer.outcome == TransactionOutcome.Kind.CHANGED && isFaulty(world)) {
                transfer(world);
            }
        };
        if (world.random().nextBoolean()) {
            transaction.run(then);
        } else {
            transaction.runOnce(then);
        }
    }

    /** Lets another client ask for the outcome of a transfer. */
    private void ask(final World world, final byte[] id, final Transfer transfer) {
        final Host host = host(world);
        if (host == null) {
            world.after(READ_MS, () -> ask(world, id, transfer));
        } else {
            unfinished.put(transfer, new Process(world, host.self(), Integer.MAX_VALUE));
            DistributedTransaction.ask(clients.get(host.self()), id, outcome -> end(world, transfer, outcome));
        }
    }

    /** Records an outcome, or asks again if the home has not answered in time. */
    private void end(final World world, final Transfer transfer, final TransactionOutcome outcome) {
        unfinished.remove(transfer);
        if (concluded(outcome) == TransactionOutcome.Kind.UNKNOWN && outcome.receipt() == null) {
            ask(world, outcome.id(), transfer);
        } else {
            transfer.end(concluded(outcome), world.nanoTime());
        }
    }

    /** Changes one account with a command. Its result can come from a copy of the command, so a failure tells nothing. */
    private void put(final Line line, final Account account, final Transfer transfer) {
        final byte[] key = {account.key()};
        final byte[] seen = transfer.reads.get(account);
        final byte[] next = transfer.writes.get(account);
        final byte[] command =
                seen == null ? OrderedMap.putIfAbsent(key, next) : OrderedMap.putIfValue(key, next, seen);
        line.submit(new UnsafeBuffer(command), 0, command.length, false, outcome -> {
            unfinished.remove(transfer);
            if (outcome.result()[0] == OrderedMap.DONE) {
                transfer.end(TransactionOutcome.Kind.COMMITTED, line.process.world.nanoTime());
            }
        });
    }

    /** Reads all accounts. First orders a command in each ledger, so that the read sees all earlier transfers. */
    private void read(final World world) {
        final Host host = host(world);
        if (host == null) {
            return;
        }
        final Transfer transfer = transfers.next(world.nanoTime());
        transfer.isWithoutLocks = true;
        final Process process = new Process(world, host.self(), Integer.MAX_VALUE);
        unfinished.put(transfer, process);
        final Map<Branch, Long> heights = new HashMap<>();
        for (final Branch branch : branches) {
            new Line(process, branch).submit(new UnsafeBuffer(new byte[1]), 0, 1, true, outcome -> {
                heights.put(branch, outcome.height());
                if (heights.size() == branches.size()) {
                    read(world, heights, transfer);
                }
            });
        }
    }

    private void read(final World world, final Map<Branch, Long> heights, final Transfer transfer) {
        final Map<Digest, CertifiedMap> maps = new HashMap<>();
        heights.forEach((branch, height) -> {
            final CertifiedMap map = branch.map();
            if (map != null && map.height() >= height) {
                maps.put(branch.id, map);
            }
        });
        final ConsistentRead read = new ConsistentRead(maps);
        if (maps.size() < branches.size() || !read.outdated().isEmpty()) {
            world.after(READ_MS, () -> read(world, heights, transfer));
            return;
        }
        transfers.accounts.forEach(account ->
                transfer.reads.put(account, read.get(branches.get(account.ledger()).id, account.key())));
        unfinished.remove(transfer);
        transfer.end(TransactionOutcome.Kind.COMMITTED, world.nanoTime());
        if (!transfers.isTotal(transfer.reads)) {
            violation = "a read shows a wrong total";
        }
        confirm(world, transfer.reads);
    }

    /** Confirms the values of a read with a transaction. If it commits, they must fit into the order of all transactions. */
    private void confirm(final World world, final Map<Account, byte[]> values) {
        final Host host = host(world);
        if (host == null) {
            return;
        }
        final Transfer transfer = transfers.next(world.nanoTime());
        transfer.reads.putAll(values);
        final DistributedTransaction transaction = new DistributedTransaction(clients.get(host.self()));
        for (final Account account : transfers.accounts) {
            transaction.expect(branches.get(account.ledger()).id, new byte[] {account.key()}, values.get(account));
        }
        unfinished.put(transfer, new Process(world, host.self(), Integer.MAX_VALUE));
        transaction.run(outcome -> end(world, transfer, outcome));
    }

    @Override
    public String violation(final World world) {
        return violation;
    }

    @Override
    public String missing(final World world) {
        if (world.nanoTime() < TimeUnit.MILLISECONDS.toNanos(endMs)) {
            return "the late commands have not arrived";
        }
        unfinished.values().removeIf(process -> !process.isRunning());
        if (!unfinished.isEmpty()) {
            return unfinished.size() + " transfers have no outcome";
        }
        for (final Branch branch : branches) {
            final CertifiedMap map = branch.map();
            if (map == null || !TransactionTable.prepared(map).isEmpty()) {
                return "a ledger has locks";
            }
        }
        violation = transfers.violation();
        return violation;
    }

    @Override
    public void close() {
        branches.forEach(branch -> branch.ledger.close());
    }
}
