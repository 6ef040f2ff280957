package io.venation.sim.internal.guest;

import io.venation.guest.internal.Guests;
import io.venation.guest.internal.Guests.Answer;
import io.venation.guest.internal.ProofOfWork;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.ledger.internal.Beacon;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Strangers visit three nodes of a public network for some days, each of 10 s. Honest strangers work for each beacon. Thieves show
 * the proofs of others, also very old ones. In the end, the honest strangers are guests of all three nodes.
 */
public class GuestsScenario implements Scenario {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final int ZERO_BITS = 5;
    private static final long DAY_MS = 10_000;
    private static final long VISIT_MS = 1_000;
    /** Longest time until a node knows a new beacon. */
    private static final int LATE_MS = 2_000;

    /** A proof that a stranger shows. */
    private record Proof(Beacon beacon, long nonce) implements Message {}

    /** Tells the beacons to a stranger. */
    private record Beacons(List<Beacon> beacons) implements Message {}

    /** Asks for {@link Beacons}. */
    private record Question() implements Message {}

    private final FrameKernels kernels = Kernels.select();
    private final ProofOfWork checks = new ProofOfWork(kernels, NETWORK, ZERO_BITS, 1);
    private final ProofOfWork work = new ProofOfWork(kernels, NETWORK, ZERO_BITS, ProofOfWork.BATCH_COUNT);
    private final List<Digest> doors = new ArrayList<>();
    private final List<Digest> strangers = new ArrayList<>();
    private final List<Digest> thieves = new ArrayList<>();
    /** The beacons of all days, as the ledger has them. */
    private final List<Beacon> days = new ArrayList<>();

    private final List<Proof> proofs = new ArrayList<>();

    private String violation;

    /** Creates the scenario for one run. */
    public GuestsScenario() {}

    /** Creates the guests of a node. Tests plant bugs here. */
    Guests guests(final ProofOfWork checking, final List<Digest> nodes) {
        return new Guests(checking);
    }

    /** A node of the public network. */
    private final class Door implements Protocol {
        private final Host host;
        private final Guests guests = guests(checks, strangers);
        /** By node: the beacon in its last proof. */
        private final Map<Digest, Digest> admitted = new HashMap<>();

        private List<Beacon> beacons = List.of();

        private Door(final Host host) {
            this.host = host;
        }

        @Override
        public void onStart(final Message persisted) {
            readLedger();
        }

        private void readLedger() {
            beacons = days.reversed().stream().limit(Beacon.VALID_DAYS).toList();
            guests.onBeacons(beacons);
            host.after(host.random().nextInt(LATE_MS), this::readLedger);
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            if (message instanceof Question) {
                host.send(from, new Beacons(beacons));
            } else if (message instanceof final Proof proof
                    && guests.admit(from, proof.beacon.head(), proof.nonce) == Answer.ADMITTED) {
                admitted.put(from, proof.beacon.head());
                work.open(proof.beacon.head(), from);
                if (work.check(proof.nonce) == null) { // a stolen proof can be valid by chance
                    violation = "a node has admitted a stranger with the proof of another one";
                }
            }
        }

        private boolean hasOldGuest() {
            return guests.nodes().stream()
                    .map(admitted::get)
                    .anyMatch(head -> days.stream()
                            .noneMatch(beacon -> beacon.head().equals(head)
                                    && beacon.day() > beacons.getFirst().day() - Beacon.VALID_DAYS));
        }
    }

    /** Works for each new beacon, and visits the nodes again and again. */
    private final class Stranger implements Protocol {
        private final Host host;
        private Proof own;

        private Stranger(final Host host) {
            this.host = host;
        }

        @Override
        public void onStart(final Message persisted) {
            doors.forEach(door -> host.send(door, own == null ? new Question() : own));
            host.after(VISIT_MS, () -> onStart(persisted));
            own = host.random().nextInt(4) == 0 ? null : own; // asks for the beacon again
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            final List<Beacon> beacons = ((Beacons) message).beacons;
            if (!beacons.isEmpty() && own == null) {
                own = find(beacons.getFirst());
                proofs.add(own);
            }
        }

        private Proof find(final Beacon beacon) {
            work.open(beacon.head(), host.self());
            long first = 0;
            while (work.find(first) == ProofOfWork.NOT_FOUND) {
                first += ProofOfWork.BATCH_COUNT;
            }
            return new Proof(beacon, work.find(first));
        }
    }

    /** Shows the proofs of others, and its own old ones. */
    private final class Thief implements Protocol {
        private final Host host;

        private Thief(final Host host) {
            this.host = host;
        }

        @Override
        public void onStart(final Message persisted) {
            if (!proofs.isEmpty()) {
                final Proof stolen = proofs.get(host.random().nextInt(proofs.size()));
                doors.forEach(door -> host.send(door, stolen));
            }
            host.after(VISIT_MS, () -> onStart(persisted));
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            // it has not asked anything
        }
    }

    @Override
    public void start(final World world) {
        Stream.generate(world::newId).limit(3).forEach(doors::add);
        Stream.generate(world::newId).limit(6).forEach(strangers::add);
        Stream.generate(world::newId).limit(2).forEach(thieves::add);
        beginDay(world);
        doors.forEach(node -> world.add(node, null, Door::new));
        strangers.forEach(node -> world.add(node, null, Stranger::new));
        thieves.forEach(node -> world.add(node, null, Thief::new));
    }

    private void beginDay(final World world) {
        days.add(new Beacon(
                days.size(),
                new Digest(
                        world.random().nextLong(),
                        world.random().nextLong(),
                        world.random().nextLong(),
                        world.random().nextLong())));
        world.after(DAY_MS, () -> beginDay(world));
    }

    @Override
    public String violation(final World world) {
        final boolean hasOldGuest = doors.stream()
                .map(door -> world.protocol(door, Door.class))
                .anyMatch(door -> door != null && door.hasOldGuest());
        return hasOldGuest ? "a node has a guest with an old proof" : violation;
    }

    @Override
    public String missing(final World world) {
        for (final Digest door : doors) {
            if (!world.protocol(door, Door.class).guests.nodes().containsAll(strangers)) {
                return "a node has not admitted all strangers";
            }
        }
        return null;
    }
}
