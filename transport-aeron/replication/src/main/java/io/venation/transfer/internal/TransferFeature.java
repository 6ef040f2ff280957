package io.venation.transfer.internal;

import io.venation.security.Permission;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists the features that a sender can request from a receiver that writes files. */
public enum TransferFeature {
    /** Unchanged files are neither read nor sent, and a changed file sends only its new chunks. */
    INCREMENTAL(1, "--incremental", null),
    /** The receiver removes the entries that the source lacks, unless they are excluded. */
    DELETE(2, "--delete", Permission.Kind.DELETE),
    /** The copies get the numeric user and group of their sources. */
    OWNERS(4, "--owners", Permission.Kind.OWNERS),
    /** Names of the same file in the source become names of the same file in the copy. */
    HARD_LINKS(8, "--hard-links", Permission.Kind.HARD_LINKS),
    /** The transfer lists its changes instead of making them. */
    DRY_RUN(16, "--dry-run", null),
    /** If a mode depends on the group, the copy gets the numeric group of its source. Both ends must be on one machine. */
    GROUPS(32, "--owners", Permission.Kind.OWNERS),
    /** The copies keep the rights of their group, even if that is another one than at the source. */
    KEEP_MODES(1024, "--keep-modes", null);

    private final int bit;
    private final String option;
    private final Permission.Kind permission;

    TransferFeature(final int bit, final String option, final Permission.Kind permission) {
        this.bit = bit;
        this.option = option;
        this.permission = permission;
    }

    /**
     * Returns the name of this feature in messages.
     *
     * @return the option of {@code venation send}.
     */
    public String option() {
        return option;
    }

    /** Returns the permission that the sender needs, or null. */
    public Permission.Kind permission() {
        return permission;
    }

    /** Returns the options for a message. */
    public static String options(final Set<TransferFeature> features) {
        return features.stream().sorted().map(TransferFeature::option).collect(Collectors.joining(", "));
    }

    public static int bits(final Set<TransferFeature> features) {
        int bits = 0;
        for (final TransferFeature feature : features) {
            bits |= feature.bit;
        }
        return bits;
    }

    public static Set<TransferFeature> ofBits(final int bits) {
        final Set<TransferFeature> features = EnumSet.allOf(TransferFeature.class);
        features.removeIf(feature -> (bits & feature.bit) == 0);
        return features;
    }
}
