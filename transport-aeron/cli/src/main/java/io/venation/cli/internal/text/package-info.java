/** Formats the amounts, errors and status reports that several commands and the status page show. */
package io.venation.cli.internal.text;
