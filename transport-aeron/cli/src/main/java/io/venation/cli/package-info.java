/**
 * Implements the {@code venation} command.
 *
 * <pre>
 *   argv ──► picocli ──► VenationCommand.call() ──► exit code 0, 1 (work failed), 2 (usage)
 *               │                 │
 *               └──► Console ◄────┘   standard output; errors are one line
 * </pre>
 *
 * <p>Arguments are UTF-8, and the launcher sets a locale for that. Names inside a file tree keep their bytes.
 * {@code ServiceLoader} finds the commands, so other modules can add their own.
 *
 * <p>This package contains the top-level commands, and the types that a command of another module needs. The packages below
 * {@code internal} can change in any release. They use these types, but no top-level command. Each uses only those before it:
 *
 * <pre>
 *   process     terminal, signals
 *   text        amounts, errors, status reports
 *   option      options that several commands share
 *   http        status page, metrics, gateway
 *   command.*   the subcommands and helpers of one subject each
 *   trial       fault trials and their audits
 * </pre>
 */
package io.venation.cli;
