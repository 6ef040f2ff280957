/** Writes, checks and deletes the entries below a target. Applications must not use it. */
package io.venation.file.internal.target;
