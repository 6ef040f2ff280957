package io.venation.aeron.internal;

/** Checks the versions of Aeron's jars before their first use, which would fail with a linkage error. Any thread. */
public enum AeronLibrary {
    CLIENT("aeron-client", "io.aeron.AeronVersion"),
    DRIVER("aeron-driver", "io.aeron.driver.MediaDriverVersion"),
    ARCHIVE("aeron-archive", "io.aeron.archive.ArchiveVersion"),
    CLUSTER("aeron-cluster", "io.aeron.cluster.ConsensusModuleVersion");

    /** The driver and the ledger use private fields of this version. Its patch releases are accepted too. */
    private static final int TESTED_MINOR = 51;

    private static final int OLDEST_CLIENT_MINOR = 49;
    private static final String REMEDY = ". Import io.venation:bom, which sets the versions of Aeron and Agrona";

    private final String artifact;
    private final String versionClass;

    AeronLibrary(final String artifact, final String versionClass) {
        this.artifact = artifact;
        this.versionClass = versionClass;
    }

    /** Throws {@link IllegalStateException} if streams cannot use this client. Loads no class of the driver. */
    public static void requireForClient() {
        final String version = CLIENT.version();
        if (minor(version) < OLDEST_CLIENT_MINOR) {
            throw CLIENT.refusal("A plane", "1.49.3 or newer", version, "");
        }
    }

    /** Throws {@link IllegalStateException} if Venation's driver cannot run. */
    public static void requireForDriver() {
        for (final AeronLibrary library : new AeronLibrary[] {DRIVER, CLIENT}) {
            library.requireTested("Venation's media driver", ", or use your own driver with LatticePlane.connect");
        }
    }

    /** Throws {@link IllegalStateException} if the ledger cannot run. */
    public static void requireForLedger() {
        for (final AeronLibrary library : values()) {
            library.requireTested("The ledger", "");
        }
    }

    private void requireTested(final String user, final String alternative) {
        final String version = version();
        if (minor(version) != TESTED_MINOR) {
            throw refusal(user, "1." + TESTED_MINOR + ".0", version, alternative);
        }
    }

    private IllegalStateException refusal(
            final String user, final String needed, final String found, final String alternative) {
        return new IllegalStateException(user + " needs io.aeron:" + artifact + " " + needed + ", but found "
                + (found == null ? "none, or a much older one" : found) + REMEDY + alternative);
    }

    /** Returns null if the class is missing. Uses reflection, because the compiler would copy the constant. */
    private String version() {
        try {
            return (String) Class.forName(versionClass).getField("VERSION").get(null);
        } catch (final ReflectiveOperationException | NoClassDefFoundError e) {
            return null;
        }
    }

    private static int minor(final String version) {
        if (version == null) {
            return 0;
        }
        return version.startsWith("1.") ? Integer.parseInt(version, 2, version.indexOf('.', 2), 10) : Integer.MAX_VALUE;
    }
}
