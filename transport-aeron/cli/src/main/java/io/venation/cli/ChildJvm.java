package io.venation.cli;

import io.venation.tuning.Profile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Makes the command that starts another JVM like this one. */
public final class ChildJvm {
    /** System property: id of the process without which a child has no purpose. */
    static final String PARENT_PROPERTY = "venation.parent";

    private ChildJvm() {}

    /** Returns whether this is a child, and its parent is gone. A killed parent cannot end its children. */
    static boolean isOrphan() {
        final Long parent = Long.getLong(PARENT_PROPERTY);
        return parent != null
                && ProcessHandle.of(parent).filter(ProcessHandle::isAlive).isEmpty();
    }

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
        command.add("-D" + PARENT_PROPERTY + "=" + ProcessHandle.current().pid());
        if (System.getProperty(Profile.PROPERTY) != null) {
            command.add("-D" + Profile.PROPERTY + "=" + System.getProperty(Profile.PROPERTY));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(List.of(arguments));
        return command;
    }
}
