package io.venation.cli.internal.command.transfer;

import io.venation.cli.internal.option.SourceSelection;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.transfer.DeleteOptions;
import io.venation.transfer.SendOptions;
import io.venation.transfer.internal.TransferFeature;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines the options of {@code send} and {@code replicate} that need a target with files. */
public final class CopyOptions {
    @Option(
            names = "--incremental",
            description =
                    "Skip the files that have not changed since the last run, and send only the new parts of the others.")
    private boolean isIncremental;

    @Option(
            names = "--delete",
            description =
                    "Remove entries of the copy that SOURCE lacks, except excluded ones. Removes nothing if a part of SOURCE is unreadable.")
    private boolean deletes;

    @Option(names = "--delete-before", description = "Like --delete, but remove the entries first, to make room.")
    private boolean deletesBefore;

    @Option(
            names = "--max-delete",
            paramLabel = "N",
            description = "With --delete: remove at most N entries, and exit with 3 if more are left.")
    private Long deleteLimit;

    @Option(names = "--force-delete", description = "With --delete: also make a deletion that looks like a mistake.")
    private boolean forcesDeletion;

    @Option(names = "--owners", description = "Keep the numeric user and group. This usually needs root at the target.")
    private boolean keepsOwners;

    @Option(
            names = "--keep-modes",
            description = "Keep the rights of the group, even if the copy gets another group than SOURCE.")
    private boolean keepsModes;

    @Option(names = "--hard-links", description = "Keep hard links between the files of SOURCE.")
    private boolean keepsHardLinks;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private Set<TransferFeature> features(final boolean isDryRun, final boolean sharesGroups) {
        final Set<TransferFeature> features = EnumSet.allOf(TransferFeature.class);
        features.removeIf(feature -> !switch (feature) {
            case INCREMENTAL -> isIncremental;
            case DELETE -> deletes();
            case OWNERS -> keepsOwners;
            case HARD_LINKS -> keepsHardLinks;
            case DRY_RUN -> isDryRun;
            case GROUPS -> sharesGroups && !keepsOwners && !keepsModes;
            case KEEP_MODES -> keepsModes;
        });
        return features;
    }

    /** Refuses these options for a transfer to a store. */
    public void requireUnused() {
        final Set<TransferFeature> features = features(false, false);
        if (!features.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), features.iterator().next().option() + " does not apply to a store: omit it");
        }
    }

    public boolean deletes() {
        return deletes || deletesBefore;
    }

    /**
     * Returns the options that control {@code --delete}.
     *
     * @param mayMeanSubdirectory whether rsync would copy SOURCE to a subdirectory of the target.
     */
    public DeleteOptions deleteOptions(final boolean mayMeanSubdirectory) {
        final DeleteOptions.Guard guard =
                mayMeanSubdirectory ? DeleteOptions.Guard.SOURCE_AND_NAME : DeleteOptions.Guard.SOURCE;
        return new DeleteOptions(
                forcesDeletion ? DeleteOptions.Guard.NONE : guard,
                deleteLimit == null ? DeleteOptions.NO_LIMIT : deleteLimit,
                deletesBefore);
    }

    /**
     * Returns the options of a sender that prints omitted entries and the changes of a dry run.
     *
     * @param sharesGroups whether this process writes the files of the copy, so that they can keep their groups.
     */
    public SendOptions of(
            final SourceSelection selection, final Console console, final boolean json, final boolean sharesGroups) {
        if ((forcesDeletion || deleteLimit != null) && !deletes()) {
            throw new ParameterException(
                    spec.commandLine(), (forcesDeletion ? "--force-delete" : "--max-delete") + " needs --delete");
        }
        if (keepsModes && keepsOwners) {
            throw new ParameterException(spec.commandLine(), "--keep-modes has no effect with --owners: omit it");
        }
        if (deleteLimit != null && deleteLimit < 0) {
            throw new ParameterException(spec.commandLine(), "--max-delete=" + deleteLimit + ": must be 0 or more");
        }
        return new SendOptions(
                selection.options(),
                features(selection.isDryRun(), sharesGroups),
                OmissionReport.collector(console),
                (path, isDeletion) -> TransferReport.print(console, path, isDeletion, json));
    }
}
