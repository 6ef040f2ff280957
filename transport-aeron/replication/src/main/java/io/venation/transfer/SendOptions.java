package io.venation.transfer;

import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.EntryState;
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
        return has(TransferFeature.OWNERS) ? Integer.toUnsignedLong(state.gid()) : 0;
    }
}
