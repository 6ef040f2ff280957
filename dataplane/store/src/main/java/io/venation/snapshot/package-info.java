/** Gives roots a name and a time, and lists and compares them. A snapshot is a pinned directory. */
package io.venation.snapshot;
