/**
 * A disk in memory behind {@code java.nio.file}, on which a simulator runs the code of journals and links. It simulates
 * killed processes, losses of power, a full disk, failed forces and damage from outside.
 *
 * <p>One thread uses a disk and all its mounts. All choices come from the disk's random generator. There are no links and
 * no users. Modes and modification times are durable at once.
 */
package io.venation.link.internal.sim.disk;
