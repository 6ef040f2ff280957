/** Examines and measures this machine, for {@code venation doctor} and {@code venation tune}. */
package io.venation.cli.internal.command.machine;
