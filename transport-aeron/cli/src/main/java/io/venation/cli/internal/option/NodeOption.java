package io.venation.cli.internal.option;

import io.venation.cli.internal.process.Console;
import io.venation.host.NodeDirectory;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Defines the options that select the directory of a node. */
public class NodeOption {
    @Spec(Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory of the node, with its key (default: ~/.local/share/venation/node).")
    private Path path = NodeDirectory.defaultPath();

    @Mixin
    private PasswordOption password;

    private NodeDirectory directory;

    public Path path() {
        return path;
    }

    /** Returns the directory. Makes the key of the node on first use. */
    public NodeDirectory directory() throws IOException {
        if (directory == null) { // a pipe or a person gives the password only once
            directory = new NodeDirectory(path, password.open(Console.of(spec), NodeDirectory.keysIn(path)));
        }
        return directory;
    }
}
