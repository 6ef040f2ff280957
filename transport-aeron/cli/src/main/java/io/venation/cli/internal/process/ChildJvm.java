package io.venation.cli.internal.process;

import io.venation.tuning.Profile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Makes the command that starts another JVM like this one. */
public final class ChildJvm {
    private ChildJvm() {}

    /**
     * Returns the command that runs a main class with the options and the class path of this JVM.
     *
     * @param mainClass name of the class.
     * @param arguments of the class.
     * @return the words of the command.
     */
    public static List<String> command(final String mainClass, final String... arguments) {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add(
                "-D" + ParentProcess.PROPERTY + "=" + ProcessHandle.current().pid());
        if (System.getProperty(Profile.PROPERTY) != null) {
            command.add("-D" + Profile.PROPERTY + "=" + System.getProperty(Profile.PROPERTY));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(List.of(arguments));
        return command;
    }
}
