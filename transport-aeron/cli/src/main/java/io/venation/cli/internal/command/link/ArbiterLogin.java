package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.OptionRules;
import io.venation.link.Failover;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines the options with which a command reaches etcd. */
public final class ArbiterLogin {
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

    /** Refuses these options if the command has no {@code --arbiter}. */
    public void requireArbiter() {
        new OptionRules(spec).needs("--arbiter-ca --arbiter-cert --arbiter-key --arbiter-login", "--arbiter");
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

    /** Returns the settings for these members of etcd. Spaces around a URL do not count. */
    public Failover failover(final List<String> members) {
        try {
            return Failover.ofMembers(
                    members.stream().map(ArbiterLogin::parse).toList(),
                    new Failover.Files(issuers, certificate, key, login));
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private static URI parse(final String url) {
        try {
            return new URI(url.strip());
        } catch (final URISyntaxException e) { // its message would repeat a password in the URL
            throw new IllegalArgumentException(
                    "the arbiter must be a URL like https://10.0.0.3:2379/shop, or several with commas between them",
                    e);
        }
    }
}
