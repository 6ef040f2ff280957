package io.venation.ledger.internal;

import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.ledger.CommandResultEncoder;
import io.venation.ledger.CommandResult;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.LedgerState;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.internal.MerkleBatch;
import io.venation.merkle.internal.MerkleTree;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;

/** The commands whose clients wait for receipts, until the members have signed a state with them. One thread. */
final class WaitingReceipts {
    private record Waiting(
            CommandResult applied, InclusionProof proof, Digest commandsRoot, Digest frameReceipt, long frame) {}

    private final MerkleHasher hasher;

    /** The commands of the current frame, and those of them that need a receipt, by index. */
    private final MerkleBatch commands;

    private final Map<Integer, CommandResult> wanted = new LinkedHashMap<>();
    private int commandCount;

    private final CommandResultEncoder encoder = new CommandResultEncoder();
    private final ExpandableArrayBuffer encoded = new ExpandableArrayBuffer();
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    WaitingReceipts(final MerkleHasher hasher, final FrameKernels kernels) {
        this.hasher = hasher;
        commands = new MerkleBatch(kernels);
    }

    /** Begins a frame. The one before need not have ended. */
    void beginFrame() {
        commands.clear();
        wanted.clear();
        commandCount = 0;
    }

    /** Adds the next command of the frame. */
    void add(final CommandResult applied, final boolean withReceipt) {
        final int length = applied.encode(encoder, encoded);
        commands.add(encoded.byteArray(), length);
        if (withReceipt) {
            wanted.put(commandCount, applied);
        }
        commandCount++;
    }

    /** Returns whether a command of the frame needs a receipt. */
    boolean isWanted() {
        return !wanted.isEmpty();
    }

    /**
     * Ends the frame.
     *
     * @param frameReceipt identifies the frame.
     * @param frame        its index in the log.
     * @return the leaf of the frame in the Merkle tree of the log.
     */
    Digest endFrame(final Digest frameReceipt, final long frame) {
        final Digest commandsRoot = commands.finish();
        wanted.forEach((index, applied) ->
                waiting.add(new Waiting(applied, commands.inclusionProof(index), commandsRoot, frameReceipt, frame)));
        return CommitReceipt.frameLeaf(hasher, frameReceipt, commandsRoot);
    }

    /** Returns the hash of a command of the last frame. */
    Digest leaf(final int index) {
        return commands.leaf(index);
    }

    /** Returns the receipts of the commands that a certified state contains. */
    List<CommitReceipt> complete(final MerkleTree log, final LedgerState state, final Certificate certificate) {
        final List<CommitReceipt> receipts = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.peek().frame < state.height()) {
            final Waiting next = waiting.remove();
            receipts.add(new CommitReceipt(
                    next.applied,
                    next.proof,
                    next.commandsRoot,
                    next.frameReceipt,
                    log.inclusionProof(next.frame, state.height()),
                    state,
                    certificate));
        }
        return receipts;
    }
}
