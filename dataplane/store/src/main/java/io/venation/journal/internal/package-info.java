/** Defines the files of a journal for the other modules of Venation. It is not part of the API. */
package io.venation.journal.internal;
