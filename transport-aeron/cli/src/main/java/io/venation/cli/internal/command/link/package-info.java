/** Implements the subcommands of {@code venation link}. */
package io.venation.cli.internal.command.link;
