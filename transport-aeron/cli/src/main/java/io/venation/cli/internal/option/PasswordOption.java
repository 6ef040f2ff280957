package io.venation.cli.internal.option;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.file.internal.Failures;
import io.venation.security.KeyDirectory;
import io.venation.security.WrongPasswordException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Defines the option that contains the password of this node's key. */
public final class PasswordOption {
    public static final String PASSWORD_VARIABLE = "VENATION_KEYS_PASSWORD";
    private static final char[] NO_PASSWORD = {};

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Read the password of the key from the first line of FILE (default: $" + PASSWORD_VARIABLE
                    + ", or a prompt if the key has a password).")
    private Path passwordFile;

    /** Returns a directory for commands that do not use its key. */
    public static KeyDirectory withoutPassword(final Path path) {
        return new KeyDirectory(path, NO_PASSWORD);
    }

    /** Returns a directory with its key. Makes the key on first use, and asks for its password if necessary. */
    public KeyDirectory open(final Console console, final Path path) throws IOException {
        final char[] password = password();
        final KeyDirectory keys = new KeyDirectory(path, password);
        try {
            keys.key();
            return keys;
        } catch (final WrongPasswordException e) {
            final char[] answer = password.length > 0 ? null : Terminal.password(console, "Password of " + path + ": ");
            if (answer == null) {
                throw new CommandFailure(
                        path + ": "
                                + (password.length > 0
                                        ? "the key has another password. Check --password-file or $"
                                        : "the key has a password. Set --password-file or $")
                                + PASSWORD_VARIABLE + ". If " + path.resolve("key.p12")
                                + " is damaged, restore it from a copy",
                        e);
            }
            final KeyDirectory opened = new KeyDirectory(path, answer);
            try {
                opened.key();
            } catch (final WrongPasswordException wrong) {
                throw new CommandFailure(path + ": wrong password. Try again", wrong);
            }
            return opened;
        }
    }

    private char[] password() {
        if (passwordFile == null) {
            final String variable = System.getenv(PASSWORD_VARIABLE);
            return variable == null ? NO_PASSWORD : variable.toCharArray();
        }
        // Not a TypedText: that would drop a byte order mark, which is part of the password of existing keys.
        try (BufferedReader lines = Files.newBufferedReader(passwordFile)) {
            return Optional.ofNullable(lines.readLine())
                    .filter(line -> !line.isEmpty())
                    .orElseThrow(() -> new CommandFailure(passwordFile + ": the first line must contain the password"))
                    .toCharArray();
        } catch (final CharacterCodingException e) {
            throw new CommandFailure(
                    passwordFile + ": is not text in UTF-8. Save the file as UTF-8, without a byte order mark", e);
        } catch (final IOException e) {
            throw new CommandFailure(passwordFile + ": " + Failures.reason(e), e);
        }
    }
}
