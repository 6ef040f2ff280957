/** Implements the subcommands of {@code venation ledger}. */
package io.venation.cli.internal.command.ledger;
