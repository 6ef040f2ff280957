/** Checks and prints the receipts and proofs of {@code venation inspect}. */
package io.venation.cli.internal.command.inspect;
