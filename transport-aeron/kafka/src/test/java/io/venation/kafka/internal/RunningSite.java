package io.venation.kafka.internal;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.journal.Retention;
import io.venation.link.LinkEnd;
import io.venation.link.LinkSite;
import io.venation.link.internal.JournalSearch;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a site that runs all streams in a folder, with an endpoint and an admin client. */
@SmallProfile
abstract class RunningSite implements LinkSite.Directories {
    @TempDir(factory = MemoryFolder.class)
    Path folder;

    Path parent;
    private LatticePlane plane;
    private LinkEnd site;
    Broker broker;
    Admin admin;

    @Override
    public List<Path> list() throws IOException {
        return JournalSearch.allIn(parent);
    }

    @Override
    public boolean isRequired(final Path directory) {
        return false;
    }

    @Override
    public boolean hasTopics() {
        return true;
    }

    @BeforeEach
    void start() throws IOException {
        parent = Files.createDirectory(folder.resolve("streams"));
        plane = LatticePlane.launch();
        site = LinkEnd.site(
                plane,
                new KeyDirectory(folder.resolve("keys")),
                FreePort.findAddress(),
                List.of(),
                new LinkSite.Options(this, true, false, false, Retention.ALL));
        broker = new Broker(parent);
        broker.directories = this;
        broker.layout = new KafkaOptions.Layout(parent, true, true, 1, 1, Retention.ALL);
        admin = broker.restart().admin();
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(admin, broker, site, plane);
    }
}
