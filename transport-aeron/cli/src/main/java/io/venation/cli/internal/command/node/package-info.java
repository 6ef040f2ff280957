/** Implements the subcommands of {@code venation node}. */
package io.venation.cli.internal.command.node;
