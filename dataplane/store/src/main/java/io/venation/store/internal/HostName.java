package io.venation.store.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the name of this machine. On Linux it asks no name server, which can be silent for seconds. */
public final class HostName {
    private static final Path FILE = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    public static String get() throws IOException {
        return Files.isReadable(FILE)
                ? Files.readAllLines(FILE).getFirst()
                : InetAddress.getLocalHost().getHostName();
    }
}
