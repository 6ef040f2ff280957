package io.venation.cli.internal.command.link;

import io.venation.aeron.FreePort;
import io.venation.cli.Forked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;

/** Runs two sites with Kafka's protocol as processes, behind HAProxy with the configuration of the example. */
final class ProxiedSites implements AutoCloseable {
    static final Path EXAMPLE = Path.of(System.getProperty("venation.root"), "docs/examples/postgres");

    final String address = FreePort.findAddress();
    final List<JournalCommands> journals = new ArrayList<>();
    int original;

    /** Of both services, for the return of a former original. */
    String options = "--rewind";

    /** Whether the sites run all streams in their folders. */
    boolean isAllIn;

    private Path folder;
    private String stream;
    private final List<String> links = List.of(FreePort.findAddress(), FreePort.findAddress());
    private final List<String> endpoints = List.of(FreePort.findAddress(), FreePort.findAddress());
    private final List<Integer> monitors = List.of(FreePort.find(), FreePort.find());
    private final Forked[] processes = new Forked[2];
    private Forked proxy;

    void start(final Path folder, final String stream) throws Exception {
        this.folder = folder;
        this.stream = stream;
        String settings = Files.readString(EXAMPLE.resolve("haproxy.cfg")).replace("127.0.0.1:9092", address);
        for (int site = 0; site < 2; site++) {
            journals.add(new JournalCommands(
                    Files.createDirectories(folder.resolve("site-" + site)).resolve(stream)));
            settings = settings.replace("127.0.0.1:909" + (3 + site), endpoints.get(site))
                    .replace("port 4098" + (1 + site), "port " + monitors.get(site));
            start(site);
        }
        proxy = Forked.startJvm(
                List.of(
                        "/usr/sbin/haproxy",
                        "-f",
                        Files.writeString(folder.resolve("haproxy.cfg"), settings)
                                .toString()),
                Map.of());
        if (!isAllIn) {
            awaitCopy();
        }
    }

    void start(final int site) throws Exception {
        final String words = "run " + options + " --page 0 --listen " + links.get(site) + " --peer "
                + links.get(1 - site) + " --kafka " + endpoints.get(site) + " --kafka-advertise " + address
                + " --metrics 127.0.0.1:" + monitors.get(site) + (site == 0 ? " --create" : "");
        processes[site] = Forked.start(
                List.of(),
                Map.of(),
                isAllIn
                        ? ("link " + words + " --all-in " + folder.resolve("site-" + site)).split(" ")
                        : journals.get(site).words(words));
        processes[site].waitFor(() -> processes[site].err().contains("until interrupted"));
    }

    /** Waits until the other site follows the original, which warns of nothing but the tails of earlier failovers. */
    void awaitCopy() throws Exception {
        processes[1 - original].waitFor(
                () -> processes[1 - original].err().contains("connected to the stream " + stream)
                        && journals.get(1 - original).out("status").contains("streaming")
                        && journals.get(original)
                                .out("status")
                                .lines()
                                .filter(line -> line.startsWith("warning"))
                                .allMatch(line -> line.contains("into the tail")));
    }

    void kill(final int site) throws IOException {
        CloseHelper.close(processes[site]);
        processes[site] = null;
    }

    void promote(final String options) {
        original = 1 - original;
        journals.get(original).out("promote" + options);
    }

    /** Kills the original, promotes the other site, and starts the former original again. */
    void failOver() throws Exception {
        kill(original);
        promote(" --force");
        start(1 - original);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(proxy, processes[0], processes[1]);
    }
}
