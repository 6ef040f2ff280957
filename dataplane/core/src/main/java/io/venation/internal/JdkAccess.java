package io.venation.internal;

import java.util.ArrayList;
import java.util.List;
import org.agrona.UnsafeApi;

/** Finds the JVM flags that a library needs for the internals of the JDK. */
public final class JdkAccess {
    private static final Module JDK = Object.class.getModule();

    private JdkAccess() {}

    /** Throws an exception that names the flag of Agrona, if that is missing. */
    public static void requireForAgrona() {
        refuse(missingForAgrona());
    }

    public static List<String> missingForAgrona() {
        final List<String> missing = new ArrayList<>();
        if (!JDK.isExported("jdk.internal.misc", UnsafeApi.class.getModule())) { // --add-exports is enough too
            requireOpen("jdk.internal.misc", UnsafeApi.class, missing);
        }
        return missing;
    }

    public static void refuse(final List<String> missing) {
        if (!missing.isEmpty()) {
            throw new MissingFlagsException(missing);
        }
    }

    public static void requireOpen(final String packageName, final Class<?> user, final List<String> missing) {
        if (!JDK.isOpen(packageName, user.getModule())) {
            missing.add("--add-opens=java.base/" + packageName + "=" + name(user.getModule()));
        }
    }

    private static String name(final Module module) {
        return module.isNamed() ? module.getName() : "ALL-UNNAMED";
    }
}
