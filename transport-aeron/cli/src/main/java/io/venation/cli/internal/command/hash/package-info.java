/** Hashes the inputs of {@code venation hash}, and prints and checks lists of digests. */
package io.venation.cli.internal.command.hash;
