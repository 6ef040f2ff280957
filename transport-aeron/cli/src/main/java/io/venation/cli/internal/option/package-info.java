/** Defines the options and arguments that several commands share, and opens the keys, stores and nodes that they name. */
package io.venation.cli.internal.option;
