package io.venation.cli.internal.command.link;

import java.nio.file.Path;

/**
 * Names the Aeron stream of an application.
 *
 * @param name        for messages to the user.
 * @param channel     with the parameters that the bridge adds.
 * @param id          Aeron's stream id.
 * @param usesNetwork false for IPC and spies, whose subscribers read the publisher's own buffer.
 * @param directory   of the media driver.
 */
record AeronStream(String name, String channel, int id, boolean usesNetwork, Path directory) {}
