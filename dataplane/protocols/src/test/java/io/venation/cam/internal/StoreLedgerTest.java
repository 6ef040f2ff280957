package io.venation.cam.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.cam.StoreCommandKind;
import io.venation.internal.codec.ledger.MapCondition;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.store.MemoryFrameStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StoreLedgerTest {
    private static final long UPLOAD_MS = 1_000;
    private static final Digest ROOT = id(100);
    private static final Digest NETWORK = id(200);

    private final MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3);
    private final ShardMap first = ShardMap.first(3, List.of(id(1), id(2), id(3)));
    private final StoreLedger ledger = new StoreLedger(store, NETWORK, first, UPLOAD_MS);
    private final UnsafeBuffer result = new UnsafeBuffer(new byte[Long.BYTES]);
    private long timeMs = 1;

    private static Digest id(final long number) {
        return new Digest(number, 0, 0, 0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private long apply(final StoreCommand command) {
        return apply(ledger, command);
    }

    private long apply(final StoreLedger changed, final StoreCommand command) {
        final byte[] bytes = command.toBytes();
        assertEquals(Long.BYTES, changed.apply(timeMs, new UnsafeBuffer(bytes), 0, bytes.length, result));
        return StoreLedger.result(result.byteArray().clone());
    }

    @Test
    void shouldProtectTheFramesOfOpenUploads() {
        assertEquals(1, apply(StoreCommand.open(id(7))));
        assertEquals(2, apply(StoreCommand.sweep()));
        assertEquals(2, apply(StoreCommand.open(id(8))));
        assertEquals(1, ledger.state().limit());
        assertEquals(0, apply(StoreCommand.close(id(7), 0, ROOT)));
        assertEquals(3, apply(StoreCommand.sweep()));
        assertEquals(2, ledger.state().limit());
        assertEquals(0, apply(StoreCommand.abort(id(8))));
        assertEquals(4, apply(StoreCommand.sweep()));
        assertEquals(4, ledger.state().limit());
    }

    @Test
    void shouldRefuseTheRootOfAnExpiredUpload() {
        apply(StoreCommand.open(id(7)));
        timeMs += UPLOAD_MS;
        apply(StoreCommand.sweep());
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.close(id(7), 0, ROOT)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.remove(ROOT)));
    }

    /** Every user can read the entries. */
    @Test
    void shouldLetOnlyTheOwnerEndAnUpload() {
        apply(StoreCommand.open(id(7)));
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        final byte[] key = entries.scan(new byte[] {0, 'u'}, Integer.MAX_VALUE).firstKey();
        for (int offset = 0; offset + 32 <= key.length; offset++) {
            final Digest visible = Digest.read(key, offset);
            assertEquals(StoreLedger.REFUSED, apply(StoreCommand.close(visible, 0, ROOT)));
            assertEquals(StoreLedger.REFUSED, apply(StoreCommand.abort(visible)));
            assertEquals(
                    StoreLedger.REFUSED,
                    apply(StoreCommand.assign(visible, 0, "site", ROOT, sign(1, assignment("site", ROOT)))));
        }
        assertEquals(0, apply(StoreCommand.close(id(7), 0, ROOT)));
    }

    @Test
    void shouldAddCopiesButDropNone() {
        for (final int wrong : new int[] {-1, 0, 2, ShardMap.COPY_LIMIT + 1}) {
            assertEquals(StoreLedger.REFUSED, apply(StoreCommand.copies(wrong)));
        }
        assertEquals(0, apply(StoreCommand.copies(5)));
        assertEquals(0, apply(StoreCommand.change(0, 1, id(4), null)));

        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.copies(3)), "a fourth node joins a shard");
        assertEquals(0, apply(StoreCommand.copies(4)));
        ledger.open(ledger.root());
        assertEquals(4, ledger.state().map().copies());
    }

    @Test
    void shouldCompleteOnlyTheLatestSweep() {
        apply(StoreCommand.sweep());
        apply(StoreCommand.sweep());
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.mark(2, 47, ROOT)));
        assertEquals(0, apply(StoreCommand.mark(3, 47, ROOT)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.mark(3, 47, id(101))));
        assertEquals(ROOT, ledger.state().marks());
    }

    /** Otherwise, only a member that has opened the state again would accept the next marks. */
    @Test
    void shouldRefuseMarksThatItsEntriesCannotShow() {
        apply(StoreCommand.sweep());
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.mark(2, 47, StoreCommand.NONE)));
        assertEquals(0, apply(StoreCommand.mark(2, 47, ROOT)));
    }

    @Test
    void shouldReplaceAHolderWhenEachMajorityHasCopiedItsFrames() {
        final long since = ledger.state().map().shards().get(5).since();
        assertEquals(0, apply(StoreCommand.change(5, since, id(4), id(1))));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.change(5, since, id(5), id(1))));
        final long changing = ledger.state().map().shards().get(5).since();
        assertTrue(changing > since);
        assertEquals(0, apply(StoreCommand.copied(5, changing, id(2))));
        assertEquals(0, apply(StoreCommand.copied(5, changing, id(2))));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.copied(5, changing, id(4))));
        assertEquals(first.holders(5), ledger.state().map().holders(5));
        assertEquals(0, apply(StoreCommand.copied(5, changing, id(1))));
        assertEquals(List.of(id(2), id(3), id(4)), ledger.state().map().holders(5));
    }

    @Test
    void shouldForgetTheCopiesOfACancelledChange() {
        apply(StoreCommand.change(5, 1, id(4), id(1)));
        final long changing = ledger.state().map().shards().get(5).since();
        apply(StoreCommand.copied(5, changing, id(2)));
        assertEquals(0, apply(StoreCommand.cancel(5, changing)));
        assertEquals(0, apply(StoreCommand.change(5, changing, id(5), id(1))));
        apply(StoreCommand.copied(5, ledger.state().map().shards().get(5).since(), id(3)));
        assertTrue(ledger.state().map().shards().get(5).isChanging());
    }

    @Test
    void shouldUseTheRemainingHolderIfAMajorityIsLost() {
        apply(StoreCommand.change(5, 1, id(4), id(1)));
        final long changing = ledger.state().map().shards().get(5).since();
        apply(StoreCommand.lose(id(1)));
        apply(StoreCommand.copied(5, changing, id(3)));
        assertTrue(ledger.state().map().shards().get(5).isChanging());
        apply(StoreCommand.lose(id(2)));
        assertEquals(List.of(id(2), id(3), id(4)), ledger.state().map().holders(5));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.change(5, changing, id(1), id(2))));
    }

    /** The leaving holder can be the only one with some frames, and would free them. */
    @Test
    void shouldWaitForTheRemainingHolderIfOnlyALostOneHasCopiedItsFrames() {
        apply(StoreCommand.change(5, 1, id(4), id(1)));
        final long changing = ledger.state().map().shards().get(5).since();
        apply(StoreCommand.copied(5, changing, id(2)));
        apply(StoreCommand.lose(id(2)));
        apply(StoreCommand.lose(id(3)));
        assertTrue(ledger.state().map().shards().get(5).isChanging());
        apply(StoreCommand.copied(5, changing, id(1)));
        assertEquals(List.of(id(2), id(3), id(4)), ledger.state().map().holders(5));
    }

    @Test
    void shouldSplitAShardWithoutMovingAFrame() {
        apply(StoreCommand.sweep());
        apply(StoreCommand.mark(2, 47, ROOT));
        assertEquals(0, apply(StoreCommand.split(5, 1)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.split(5, 1)));
        final ShardMap map = ledger.state().map();
        assertEquals(49, map.shards().size());
        assertEquals(map.shards().get(5), map.shards().get(48));
        for (int slot = 0; slot < LatticeFrame.LENGTH; slot++) {
            assertEquals(first.shardOf(slot), map.shardOf(slot) == 48 ? 5 : map.shardOf(slot));
        }
        apply(StoreCommand.change(7, 1, id(4), id(1)));
        final long version = ledger.state().map().version();
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.split(7, version)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.split(100, version)));
    }

    /** The marks have one list for each shard. */
    @Test
    void shouldRequireNewMarksAfterASplit() {
        apply(StoreCommand.sweep());
        apply(StoreCommand.mark(2, 47, ROOT));
        apply(StoreCommand.split(5, 1));
        assertNull(ledger.state().marks());
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.mark(2, 47, ROOT)));
        assertEquals(0, apply(StoreCommand.mark(2, 48, ROOT)));
    }

    private Set<Integer> losses() {
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        return entries.scan(new byte[] {0, 'd'}, Integer.MAX_VALUE).keySet().stream()
                .map(key -> (int) key[2])
                .collect(Collectors.toSet());
    }

    @Test
    void shouldReportTheShardsThatHaveLostAMajority() {
        apply(StoreCommand.change(5, 1, id(4), id(1)));
        final long since = ledger.state().map().shards().get(5).since();
        apply(StoreCommand.copied(5, since, id(2)));
        apply(StoreCommand.copied(5, since, id(3)));
        apply(StoreCommand.lose(id(1)));
        assertEquals(Set.of(), losses());
        apply(StoreCommand.lose(id(4)));
        assertEquals(Set.of(), losses());
        apply(StoreCommand.lose(id(2)));
        assertEquals(48, losses().size()); // also shard 5, which has lost the nodes 2 and 4
        apply(StoreCommand.split(7, ledger.state().map().version()));
        assertEquals(49, losses().size());
    }

    @Test
    void shouldForgetALossWhenASweepHasFoundAllFrames() {
        apply(StoreCommand.lose(id(1)));
        apply(StoreCommand.lose(id(2)));
        apply(StoreCommand.sweep());
        assertEquals(48, losses().size());
        apply(StoreCommand.mark(2, 47, ROOT));
        assertEquals(Set.of(), losses());
    }

    /** The walk can have seen its frames before. */
    @Test
    void shouldRememberALossDuringASweep() {
        apply(StoreCommand.lose(id(1)));
        apply(StoreCommand.sweep());
        apply(StoreCommand.lose(id(2)));
        apply(StoreCommand.mark(2, 47, ROOT));
        assertEquals(48, losses().size());
    }

    /** The upload has lost frames too, and gets its root after the sweep. */
    @Test
    void shouldRememberALossDuringAnUpload() {
        apply(StoreCommand.open(id(7)));
        apply(StoreCommand.lose(id(1)));
        apply(StoreCommand.lose(id(2)));
        apply(StoreCommand.sweep());
        apply(StoreCommand.mark(2, 47, ROOT));
        assertEquals(48, losses().size());
        apply(StoreCommand.close(id(7), 0, id(101)));
        apply(StoreCommand.sweep());
        apply(StoreCommand.mark(3, 47, ROOT));
        assertEquals(Set.of(), losses());
    }

    /** Nobody can copy the frames. */
    @Test
    void shouldReplaceTheHoldersOfALostShardAtOnce() {
        List.of(id(1), id(2), id(3)).forEach(node -> apply(StoreCommand.lose(node)));
        assertEquals(0, apply(StoreCommand.change(5, 1, id(4), id(1))));
        assertEquals(List.of(id(2), id(3), id(4)), ledger.state().map().holders(5));
    }

    @Test
    void shouldRememberWhichNodesAreLost() {
        assertEquals(0, apply(StoreCommand.capacity(id(4), 5)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.capacity(id(4), -1)));
        apply(StoreCommand.lose(id(4)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.capacity(id(4), 5)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.change(5, 1, id(4), id(1))));
    }

    private long capacity(final Digest node) {
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        return StoreLedger.capacity(entries.get(StoreLedger.key('n', node)));
    }

    /** A node tells its capacity after each start. */
    @Test
    void shouldLetOnlyAnOperatorUseADrainedNodeAgain() {
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.drain(id(4), true)));
        for (final long bytes : new long[] {0, 5}) {
            assertEquals(0, apply(StoreCommand.capacity(id(4), bytes)));
            assertEquals(0, apply(StoreCommand.drain(id(4), true)));
            assertEquals(0, apply(StoreCommand.drain(id(4), true)));
            assertEquals(StoreLedger.DRAINED, capacity(id(4)));
            assertEquals(StoreLedger.REFUSED, apply(StoreCommand.capacity(id(4), 6)));
            assertEquals(StoreLedger.DRAINED, capacity(id(4)));
            assertEquals(0, apply(StoreCommand.drain(id(4), false)));
            assertEquals(0, apply(StoreCommand.drain(id(4), false)));
            assertEquals(bytes, capacity(id(4)));
        }
        apply(StoreCommand.drain(id(4), true));
        apply(StoreCommand.lose(id(4)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.drain(id(4), false)));
        assertEquals(StoreLedger.LOST, capacity(id(4)));
    }

    @Test
    void shouldHaveTheSameStateAfterOpening() {
        apply(StoreCommand.open(id(7)));
        apply(StoreCommand.sweep());
        apply(StoreCommand.change(5, 1, id(4), id(1)));
        final StoreLedger other = new StoreLedger(store, NETWORK, first, UPLOAD_MS);
        other.open(ledger.root());
        assertEquals(ledger.state(), other.state());
        assertEquals(ledger.root(), other.root());
    }

    private void recover(final int count) {
        ledger.onEpoch(new Epoch(count * 1_000_000_000L, 0, List.of(id(1))));
        ledger.onRecovery(timeMs);
    }

    /** The second recovery can begin from a state before the first one. */
    @Test
    void shouldReplaceTheStatesOfALostRecovery() {
        final Digest last = ledger.root();
        recover(1);
        apply(StoreCommand.sweep());
        apply(StoreCommand.change(5, ledger.state().map().version(), id(4), id(1)));
        final StoreMessage.State lost = ledger.state();
        ledger.open(last);
        recover(2);
        assertTrue(ledger.state().sweep() > lost.sweep());
        assertTrue(ledger.state().map().version() > lost.map().version());
    }

    /** The client repeats a lost OPEN if an earlier command has had no answer. The user still puts frames with the first number. */
    @Test
    void shouldRefuseTheRootOfAnUploadThatWasOpenedAgain() {
        final Digest last = ledger.root();
        final long lost = apply(StoreCommand.open(id(7)));
        ledger.open(last);
        recover(1);
        final long sweep = apply(StoreCommand.open(id(7)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.close(id(7), lost, ROOT)));
        final Signature signature = sign(1, assignment("site", ROOT));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.assign(id(7), lost, "site", ROOT, signature)));
        assertEquals(0, apply(StoreCommand.assign(id(7), sweep, "site", ROOT, signature)));
    }

    /** Nodes know later states than the recovered one. */
    @Test
    void shouldReplaceAllLostStatesAfterARecovery() {
        apply(StoreCommand.change(5, 1, id(4), id(1)));
        final Digest last = ledger.root();
        apply(StoreCommand.cancel(5, ledger.state().map().shards().get(5).since()));
        for (int i = 0; i < 100; i++) {
            apply(StoreCommand.sweep());
            apply(StoreCommand.split(i, ledger.state().map().version()));
        }
        final StoreMessage.State lost = ledger.state();
        ledger.open(last);
        recover(1);
        final StoreMessage.State next = ledger.state();
        assertEquals(first.shards().size(), next.map().shards().size());
        assertTrue(next.sweep() > lost.sweep());
        for (final Shard shard : next.map().shards()) {
            assertTrue(shard.since() > lost.map().version());
            assertEquals(List.of(id(1), id(2), id(3)), shard.nextHolders());
        }
    }

    /** Their roots can be lost. */
    @Test
    void shouldProtectAllFramesAfterARecovery() {
        apply(StoreCommand.sweep());
        recover(1);
        apply(StoreCommand.abort(StoreCommand.NONE));
        apply(StoreCommand.sweep());
        assertEquals(1, ledger.state().limit());
        timeMs += UPLOAD_MS;
        assertEquals(apply(StoreCommand.sweep()), ledger.state().limit());
    }

    /** A lost sweep can have ended the upload, and freed its frames. */
    @Test
    void shouldRefuseTheRootOfAnUploadFromBeforeARecovery() {
        apply(StoreCommand.open(id(7)));
        apply(StoreCommand.open(id(8)));
        recover(1);
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.close(id(7), 0, ROOT)));
        assertEquals(
                StoreLedger.REFUSED,
                apply(StoreCommand.assign(id(8), 0, "site", ROOT, sign(1, assignment("site", ROOT)))));

        apply(StoreCommand.open(id(9)));
        assertEquals(0, apply(StoreCommand.close(id(9), 0, ROOT)));
    }

    /** Members can make a state of the ledger at different times, for example after a restart. */
    @Test
    void shouldHaveARootThatDependsOnlyOnTheState() {
        final StoreLedger other = new StoreLedger(store, NETWORK, first, UPLOAD_MS);
        final List<StoreCommand> commands = new ArrayList<>();
        final int shardCount = first.shards().size();
        for (int shard = 0; shard < shardCount; shard++) { // each names another node, so the map is longer
            commands.add(StoreCommand.change(shard, 1, id(10 + shard), id(1)));
        }
        for (int shard = 0; shard < shardCount; shard++) {
            commands.add(StoreCommand.cancel(shard, 2 + shard));
        }
        for (final StoreCommand command : commands) {
            assertEquals(0, apply(ledger, command));
            ledger.root();
            assertEquals(0, apply(other, command));
        }
        assertEquals(other.root(), ledger.root());
    }

    /** Signs with the key that a seed determines. */
    private static Signature sign(final int seed, final Statement statement) {
        final byte[] secretKey = new byte[Ed25519.SECRET_KEY_SIZE];
        secretKey[0] = (byte) seed;
        final byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(secretKey, 0, publicKey, 0);
        final byte[] signed = statement.toBytes();
        final byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(secretKey, 0, signed, 0, signed.length, signature, 0);
        return new Signature(Digest.read(publicKey, 0), Digest.read(signature, 0), Digest.read(signature, 32));
    }

    private Statement assignment(final String name, final Digest snapshot) {
        return assignment(1, name, snapshot);
    }

    private Statement assignment(final int key, final String name, final Digest snapshot) {
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        final Digest signer = sign(key, new Statement(NETWORK, 0, Statement.Kind.NAME, ROOT, ROOT))
                .node();
        return SnapshotNames.assignment(NETWORK, entries::get, signer, name, snapshot);
    }

    private Digest owner(final String name) {
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        return SnapshotNames.owner(entries::get, name);
    }

    /** Returns a command that a key has signed for the current state. */
    private StoreCommand assign(final int key, final String name, final Digest snapshot) {
        return StoreCommand.assign(id(7), 0, name, snapshot, sign(key, assignment(key, name, snapshot)));
    }

    private long applyInUpload(final StoreCommand command) {
        apply(StoreCommand.open(id(7)));
        final long assigned = apply(command);
        apply(StoreCommand.abort(id(7)));
        return assigned;
    }

    @Test
    void shouldLetOnlyTheOwnerChangeAName() {
        assertEquals(0, applyInUpload(assign(1, "site", ROOT)));
        final Digest first = owner("site");
        assertEquals(StoreLedger.REFUSED, applyInUpload(assign(2, "site", id(101))));
        assertEquals(StoreLedger.REFUSED, apply(assign(2, "site", null)));
        assertEquals(StoreLedger.REFUSED, apply(StoreCommand.remove(ROOT)));
        assertEquals(0, applyInUpload(assign(2, "other", ROOT)));
        assertEquals(0, applyInUpload(assign(1, "site", id(101))));
        ledger.open(ledger.root());
        assertEquals(first, owner("site"));
        assertEquals(StoreLedger.REFUSED, apply(assign(2, "site", null)));
        assertEquals(0, apply(assign(1, "site", null)));
        assertEquals(StoreLedger.REFUSED, apply(assign(1, "site", null)));
        assertNull(owner("site"));
        assertEquals(0, applyInUpload(assign(2, "site", ROOT)));
        assertEquals(owner("other"), owner("site"));
    }

    @Test
    void shouldRefuseForgedSignaturesOfNames() {
        final Statement statement = assignment("site", ROOT);
        final Signature valid = sign(1, statement);
        final Signature other = sign(2, statement);
        final Statement elsewhere =
                new Statement(id(201), statement.epoch(), statement.kind(), statement.slot(), statement.value());
        for (final Signature forged : List.of(
                Signature.NONE,
                new Signature(other.publicKey(), valid.first(), valid.second()),
                new Signature(valid.publicKey(), valid.first(), other.second()),
                sign(1, elsewhere),
                sign(1, assignment("site", id(101))),
                sign(1, assignment("other", ROOT)))) {
            assertEquals(StoreLedger.REFUSED, applyInUpload(StoreCommand.assign(id(7), 0, "site", ROOT, forged)));
        }
        final StoreCommand command = StoreCommand.assign(id(7), 0, "site", ROOT, valid);
        assertEquals(StoreLedger.REFUSED, apply(command), "without an upload");
        assertEquals(0, applyInUpload(command));
    }

    @Test
    void shouldRefuseSignaturesOfNamesThatWereUsedBefore() {
        final StoreCommand creation = assign(1, "site", ROOT);
        assertEquals(0, applyInUpload(creation));
        final StoreCommand removal = assign(1, "site", null);
        assertEquals(0, apply(removal));
        assertEquals(StoreLedger.REFUSED, applyInUpload(creation));
        assertEquals(0, applyInUpload(assign(1, "site", ROOT)));
        assertEquals(StoreLedger.REFUSED, apply(removal));
    }

    /** Otherwise a user who changes names all the time could lock out the others. */
    @Test
    void shouldAcceptASignatureAfterTheChangeOfAnotherKey() {
        final StoreCommand creation = assign(1, "site", ROOT);
        assertEquals(0, applyInUpload(assign(2, "other", ROOT)));
        assertEquals(0, applyInUpload(creation));
    }

    @Test
    void shouldFreeTheNamesOfALostOwner() {
        assertEquals(0, applyInUpload(assign(1, "site", ROOT)));
        apply(StoreCommand.lose(owner("site")));
        assertNull(owner("site"));
        assertEquals(0, applyInUpload(assign(2, "site", id(101))));
        assertEquals(StoreLedger.REFUSED, apply(assign(1, "site", null)));
    }

    /** The value of an entry has at most 1,024 bytes. */
    @Test
    void shouldRefuseALongName() {
        final Digest before = ledger.root();
        apply(StoreCommand.open(id(7)));
        assertEquals(StoreLedger.REFUSED, apply(assign(1, "n".repeat(1_000), ROOT)));
        apply(StoreCommand.abort(id(7)));
        assertEquals(before, ledger.root());
    }

    private int apply(final byte... command) {
        assertEquals(1, ledger.apply(timeMs, new UnsafeBuffer(command), 0, command.length, result));
        return result.getByte(0);
    }

    @Test
    void shouldChangeTheEntriesOfUsers() {
        final byte[] key = {'h'};
        final byte[] value = {1, 2};
        assertEquals(OrderedMap.DONE, apply(OrderedMap.put(key, value)));
        assertEquals(OrderedMap.CONDITION_FAILED, apply(OrderedMap.putIfAbsent(key, value)));
        assertEquals(2, apply(StoreCommand.sweep()));
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        assertArrayEquals(value, entries.get(key));
        assertArrayEquals(
                new byte[][] {key},
                entries.scan(new byte[0], Integer.MAX_VALUE).keySet().stream()
                        .filter(each -> !OrderedMap.isReserved(each))
                        .toArray());
    }

    @Test
    void shouldProtectItsEntriesFromUsers() {
        final OrderedMap entries = new OrderedMap(store);
        final Digest root = ledger.root();
        entries.open(root);
        for (final byte[] key : entries.scan(new byte[0], Integer.MAX_VALUE).keySet()) {
            assertEquals(OrderedMap.RESERVED, apply(OrderedMap.delete(key)));
            assertEquals(OrderedMap.RESERVED, apply(OrderedMap.put(key, new byte[1])));
        }
        assertEquals(root, ledger.root());
    }

    @Test
    void shouldTellTheCommandsOfUsersByTheirFirstByte() {
        for (final MapCondition condition :
                EnumSet.complementOf(EnumSet.of(MapCondition.NULL_VAL, MapCondition.SBE_UNKNOWN))) {
            assertTrue(condition.value() < StoreCommandKind.OPEN.value());
        }
        for (final StoreCommandKind kind : StoreCommandKind.values()) {
            assertTrue(kind.value() >= StoreCommandKind.OPEN.value());
        }
    }

    @Test
    void shouldBeginWithTheFounder() {
        final StoreLedger other = new StoreLedger(store, NETWORK, id(1));
        assertEquals(ShardMap.first(3, List.of(id(1))), other.state().map());
        assertEquals(new StoreLedger(store, NETWORK, id(1)).root(), other.root());
    }

    /** The members have signed the root of the old state, so it changes only with the next command. */
    @Test
    void shouldContinueALedgerThatHadNoStore() {
        final OrderedMap old = new OrderedMap(store);
        old.set(new byte[] {'h'}, new byte[] {1});
        ledger.open(old.root());
        assertEquals(old.root(), ledger.root());
        assertNull(StoreLedger.read(old::get, null));
        assertEquals(2, apply(StoreCommand.sweep()));
        assertEquals(first, ledger.state().map());
    }

    @Test
    void shouldRefuseMalformedCommands() {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 10_000; i++) {
            final byte[] bytes = new byte[random.nextInt(300)];
            random.nextBytes(bytes);
            if (bytes.length > 0) {
                bytes[0] = (byte) random.nextInt(30);
            }
            ledger.apply(timeMs, new UnsafeBuffer(bytes), 0, bytes.length, result);
        }
        assertEquals(first.shards().size(), ledger.state().map().shards().size());
    }
}
