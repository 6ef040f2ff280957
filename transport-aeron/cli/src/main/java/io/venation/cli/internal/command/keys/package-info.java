/** Implements the subcommands of {@code venation keys}. */
package io.venation.cli.internal.command.keys;
