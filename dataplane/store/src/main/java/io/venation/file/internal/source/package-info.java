/** Helps to read a source: patterns, access control lists and changing files. Applications must not use it. */
package io.venation.file.internal.source;
