/** Loads and changes the trusted state of a journal, and its history. */
package io.venation.journal.internal.state;
