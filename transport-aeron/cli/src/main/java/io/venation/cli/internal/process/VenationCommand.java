package io.venation.cli.internal.process;

import java.util.concurrent.Callable;

/**
 * Represents a subcommand. An implementation is a public class with picocli's {@code @Command} and a public constructor
 * without arguments. Its name is listed in {@code META-INF/services/io.venation.cli.internal.process.VenationCommand}.
 *
 * <p>{@code call()} returns 0 if the work is done, and 1 if it failed and the command has already printed the reason.
 * It throws {@link CommandFailure} for other failures, and picocli's {@code ParameterException} for a usage error. It
 * prints through {@link Console#of}.
 */
public interface VenationCommand extends Callable<Integer> {}
