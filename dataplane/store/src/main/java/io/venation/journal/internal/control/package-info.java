/** Defines the layout of the control file, through which processes share hints. */
package io.venation.journal.internal.control;
