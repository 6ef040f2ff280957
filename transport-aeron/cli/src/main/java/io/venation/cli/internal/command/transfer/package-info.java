/** Contains the options and reports of {@code venation send}, {@code receive} and {@code replicate}. */
package io.venation.cli.internal.command.transfer;
