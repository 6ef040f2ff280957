/**
 * Implements the {@code venation} command.
 *
 * <pre>
 *   argv ──► ArgumentText ──► picocli ──► VenationCommand.call() ──► exit code 0, 1 (work failed), 2 (usage)
 *             (bytes kept)        │                 │
 *                                 └──► Console ◄────┘   standard output; errors are one line
 * </pre>
 *
 * <p>File names keep their bytes ({@link io.venation.cli.RawText}), so an argument opens the right file in every
 * locale. {@code ServiceLoader} finds the commands, so other modules can add their own.
 */
package io.venation.cli;
