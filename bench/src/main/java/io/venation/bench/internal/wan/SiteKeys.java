package io.venation.bench.internal.wan;

import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.nio.file.Path;

/** Creates the keys of both ends of a line. Each allows the other all requests of the benchmarks. */
public final class SiteKeys {
    /** The name of the journal that a site may copy. */
    public static final String STREAM = "journal-a";

    /** The name of a second one. */
    public static final String OTHER_STREAM = "journal-b";

    private final Path folder;

    /**
     * Creates the keys in a folder, to which each site may also send files.
     *
     * @param mayPromote false if a release reads the keys, because it ignores a node with this permission.
     */
    public SiteKeys(final Path folder, final boolean mayPromote) throws IOException {
        this(
                folder,
                "send:" + folder + ",store-read,read:" + STREAM + ",read:" + OTHER_STREAM
                        + (mayPromote ? ",promote:" + STREAM + ",read:.streams,promote:.streams" : ""));
    }

    /** Creates keys with the given permissions. */
    public SiteKeys(final Path folder, final String permissions) throws IOException {
        this.folder = folder;
        trust(Site.A, Site.B, permissions);
        trust(Site.B, Site.A, permissions);
    }

    public KeyDirectory keys(final Site site) {
        return new KeyDirectory(folder.resolve("keys-" + site), new char[0]);
    }

    private void trust(final Site site, final Site other, final String permissions) throws IOException {
        final TrustedNode node =
                new TrustedNode(other.name(), keys(other).key().id(), TrustedNode.parsePermissions(permissions), "");
        keys(site).changeTrusted(nodes -> nodes.with(node));
    }

    /** Returns the option of a command for its keys. */
    public String option(final Site site) {
        return "--keys=" + keys(site).path();
    }
}
