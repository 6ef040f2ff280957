package io.venation.transfer;

import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Fingerprint;
import io.venation.file.internal.OwnGroups;
import io.venation.transfer.internal.TransferFeature;
import java.util.Set;

/**
 * Contains the settings of a sender of files.
 *
 * @param source    selects the entries. Unless it is strict, a transfer can succeed without some of them.
 * @param features  requested from the receiver.
 * @param omitted   receives the entries that either end has left out. It is cleared when an interrupted transfer continues.
 * @param onPreview receives each change that a dry run finds, on the sending thread.
 */
public record SendOptions(
        SourceOptions source, Set<TransferFeature> features, OmittedEntries omitted, Preview onPreview) {
    /** Receives the changes that a transfer would make. */
    @FunctionalInterface
    public interface Preview {
        /**
         * Receives a change.
         *
         * @param path       relative to the source, as the receiver has reported it.
         * @param isDeletion whether the entry would be deleted instead of copied.
         */
        void onChange(byte[] path, boolean isDeletion);
    }

    /** Stands for the absence of options: the first obstacle at either end fails the transfer. */
    static final SendOptions NONE = new SendOptions(SourceOptions.STRICT, Set.of(), new OmittedEntries(), (_, _) -> {});

    /** Copies the features. */
    public SendOptions {
        features = Set.copyOf(features);
    }

    boolean has(final TransferFeature feature) {
        return features.contains(feature);
    }

    /** Returns the features of the request. */
    int bits() {
        return TransferFeature.bits(features) | (source.isStrict() ? 0 : TransferProtocol.CONTINUE);
    }

    long uid(final EntryState state) {
        return has(TransferFeature.OWNERS) ? Integer.toUnsignedLong(state.uid()) : 0;
    }

    long gid(final EntryState state) {
        return gid(state.gid());
    }

    long gid(final int gid) {
        return has(TransferFeature.OWNERS) || has(TransferFeature.GROUPS) ? Integer.toUnsignedLong(gid) : 0;
    }

    /** Returns the mode to send for an entry. It is narrowed, unless the copy gets the entry's group. */
    int mode(final int mode, final int gid) {
        final boolean isKept = !CopiedModes.dependsOnGroup(mode)
                || has(TransferFeature.OWNERS)
                || has(TransferFeature.KEEP_MODES)
                || (has(TransferFeature.GROUPS) && OwnGroups.contains(gid));
        return isKept ? mode : CopiedModes.forAnyGroup(mode);
    }

    /** Returns the stamp for the receiver's index. It also changes if other options give the copy another mode or group. */
    long stamp(final EntryState state) {
        final long stamp = FileStamp.of(state);
        return !CopiedModes.dependsOnGroup(state.mode()) || has(TransferFeature.KEEP_MODES)
                ? stamp
                : Fingerprint.add(Fingerprint.add(stamp, mode(state.mode(), state.gid())), gid(state));
    }
}
