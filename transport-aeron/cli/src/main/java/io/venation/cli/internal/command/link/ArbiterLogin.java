package io.venation.cli.internal.command.link;

import io.venation.link.Failover;
import io.venation.security.internal.PemFiles;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines the options with which a command reaches etcd. */
public final class ArbiterLogin {
    private static final int LOGIN_LIMIT = 4_096;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--arbiter-ca",
            paramLabel = "FILE",
            description =
                    "Trust the arbiter if these certificates, in PEM, have signed its own (default: those of the JDK).")
    private Path issuers;

    @Option(
            names = "--arbiter-cert",
            paramLabel = "FILE",
            description = "Show this client certificate to the arbiter, in PEM.")
    private Path certificate;

    @Option(
            names = "--arbiter-key",
            paramLabel = "FILE",
            description =
                    "Key of that certificate, in PEM with PKCS #8 and no password (default: it is in the file of --arbiter-cert).")
    private Path key;

    @Option(
            names = "--arbiter-login",
            paramLabel = "FILE",
            description = "Log in at the arbiter. The file has one line, USER:PASSWORD.")
    private Path login;

    public boolean isGiven() {
        return !arguments().isEmpty();
    }

    /** Returns the given options, for another command. */
    public List<String> arguments() {
        final Map<String, Path> files = new TreeMap<>();
        files.put("--arbiter-ca=", issuers);
        files.put("--arbiter-cert=", certificate);
        files.put("--arbiter-key=", key);
        files.put("--arbiter-login=", login);
        return files.entrySet().stream()
                .filter(file -> file.getValue() != null)
                .map(file -> file.getKey() + file.getValue())
                .toList();
    }

    /** Reads the files. */
    public Failover failover(final URI arbiter, final int minInSync, final Duration silence) throws IOException {
        if (key != null && certificate == null) {
            throw new ParameterException(spec.commandLine(), "--arbiter-key: needs --arbiter-cert");
        }
        final String line = login == null ? null : readLogin();
        try {
            return new Failover(
                    arbiter,
                    issuers == null && certificate == null
                            ? null
                            : PemFiles.context(
                                    certificate,
                                    certificate == null ? null : Objects.requireNonNullElse(key, certificate),
                                    issuers),
                    line == null ? null : line.substring(0, line.indexOf(':')),
                    line == null ? null : line.substring(line.indexOf(':') + 1),
                    minInSync,
                    silence);
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private String readLogin() throws IOException {
        final List<String> lines = TypedText.read(login, LOGIN_LIMIT).stream()
                .map(TypedText.Line::text)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (lines.size() != 1 || !lines.getFirst().matches("[^:]+:.+")) {
            throw new IOException(login + ": must have one line, USER:PASSWORD");
        }
        return lines.getFirst();
    }
}
