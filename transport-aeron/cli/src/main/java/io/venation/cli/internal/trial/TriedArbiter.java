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

    private EtcdArbiter open(final URI url) {
        return new EtcdArbiter(new Failover(
                url, settings.tls(), settings.user(), settings.password(), settings.minInSync(), settings.silence()));
    }

    /** Throws unless the sites will be able to use the arbiter. */
    void check(final CutNetwork network) throws IOException {
        check(settings.arbiter().resolve(path), "");
        check(
                urlOf(0, network),
                ". The sites of the trial reach it at 127.0.0.1, so its certificate needs that address too");
        client = open(settings.arbiter().resolve(path));
    }

    private void check(final URI url, final String advice) {
        try (EtcdArbiter arbiter = open(url)) {
            arbiter.read().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (final CompletionException e) {
            throw new CommandFailure(settings.arbiter() + ": " + RecordClient.describe(e) + advice, e);
        }
    }

    private URI urlOf(final int site, final CutNetwork network) throws IOException {
        final URI url = settings.arbiter();
        final int port = url.getPort() < 0 ? url.toURL().getDefaultPort() : url.getPort();
        return URI.create(
                url.getScheme() + "://" + network.exit(site, new InetSocketAddress(url.getHost(), port)) + path);
    }

    /** Returns the options of a site. */
    List<String> options(final int site, final CutNetwork network) throws IOException {
        final List<String> options = new ArrayList<>(login);
        options.add("--arbiter=" + urlOf(site, network));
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
