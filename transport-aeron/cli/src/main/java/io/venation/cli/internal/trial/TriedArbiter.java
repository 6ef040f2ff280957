package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.link.Failover;
import io.venation.link.internal.arbiter.EtcdArbiter;
import io.venation.link.internal.arbiter.RecordClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The user's etcd in {@code venation try link}. The trial has a key of its own, and each site has a line that the trial can cut. */
public final class TriedArbiter implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 10;

    private final Failover settings;
    private final List<String> login;
    private final String path;

    /** Null before the first successful request. */
    private EtcdArbiter client;

    /** Takes the settings, and the options {@code --arbiter-*} from which they were made. */
    public TriedArbiter(final Failover settings, final List<String> login) {
        this.settings = settings;
        this.login = login;
        path = settings.arbiter().getRawPath() + "/try-" + UUID.randomUUID();
    }

    private EtcdArbiter open(final List<URI> members) throws IOException {
        return new EtcdArbiter(Failover.ofMembers(members, settings.files()));
    }

    /** Throws unless the sites will be able to use the arbiter. */
    void check(final CutNetwork network) throws IOException {
        final List<URI> members =
                settings.members().stream().map(url -> url.resolve(path)).toList();
        check(members, "");
        check(
                urlsOf(0, network),
                ". The sites of the trial reach it at 127.0.0.1, so its certificate needs that address too");
        client = open(members);
    }

    private void check(final List<URI> members, final String advice) throws IOException {
        try (EtcdArbiter arbiter = open(members)) {
            arbiter.read().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (final CompletionException e) {
            throw new CommandFailure(settings + ": " + RecordClient.describe(e) + advice, e);
        }
    }

    private List<URI> urlsOf(final int site, final CutNetwork network) throws IOException {
        final List<URI> urls = new ArrayList<>();
        for (final URI url : settings.members()) {
            final int port = url.getPort() < 0 ? url.toURL().getDefaultPort() : url.getPort();
            urls.add(URI.create(
                    url.getScheme() + "://" + network.exit(site, new InetSocketAddress(url.getHost(), port)) + path));
        }
        return urls;
    }

    /** Returns the options of a site. The trial expects writes while one site is left, and it never destroys a disk. */
    List<String> options(final int site, final CutNetwork network) throws IOException {
        final List<String> options = new ArrayList<>(login);
        urlsOf(site, network).forEach(url -> options.add("--arbiter=" + url));
        options.add("--min-in-sync=1");
        return options;
    }

    /** Removes the key, if etcd still answers. */
    @Override
    public void close() {
        if (client != null) {
            client.delete().handle((_, _) -> null).join();
            client.close();
        }
    }
}
