/** Runs the fault trials of {@code venation try}. A trial starts nodes as processes. Its audit injects faults, and checks the result. */
package io.venation.cli.internal.trial;
