/** Connects a command to its process: arguments, terminal, signals and the parent process. */
package io.venation.cli.internal.process;
