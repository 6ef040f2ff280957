/** Implements the subcommands of {@code venation store} and {@code venation snapshot}. */
package io.venation.cli.internal.command.store;
