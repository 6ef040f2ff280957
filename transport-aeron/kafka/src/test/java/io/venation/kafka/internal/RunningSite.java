package io.venation.kafka.internal;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.aeron.LatticePlane;
import io.venation.journal.Retention;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.site.StreamDirectories;
import io.venation.log.Site;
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
abstract class RunningSite implements StreamDirectories {
    @TempDir(factory = MemoryFolder.class)
    Path folder;

    Path parent;
    private LatticePlane plane;
    private Site site;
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
        final Site.Builder builder =
                Site.builder(parent).plane(plane).withoutKeys("site").create(true);
        builder.plan().directories = this;
        site = builder.start();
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
