package io.venation.cli.internal.process;

import io.venation.cli.RawText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Recovers the original bytes of the arguments. The JVM decodes arguments with the encoding of the locale and loses
 * bytes that are invalid in it. On Linux, {@code /proc/self/cmdline} still has them.
 */
public final class ArgumentText {
    private ArgumentText() {}

    public static String[] of(final String[] decoded) {
        if (Arrays.stream(decoded).allMatch(ArgumentText::isAscii)) {
            return decoded;
        }
        try {
            return of(decoded, Files.readAllBytes(Path.of("/proc/self/cmdline")));
        } catch (final IOException e) {
            return decoded;
        }
    }

    /** Returns the last arguments of {@code commandLine}, in which each argument ends with a NUL. */
    static String[] of(final String[] decoded, final byte[] commandLine) {
        final List<String> all = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                all.add(RawText.decode(Arrays.copyOfRange(commandLine, start, i)));
                start = i + 1;
            }
        }
        if (all.size() < decoded.length) {
            return decoded;
        }
        final String[] raw =
                all.subList(all.size() - decoded.length, all.size()).toArray(String[]::new);
        for (int i = 0; i < raw.length; i++) {
            if (isAscii(decoded[i]) && !decoded[i].equals(raw[i])) {
                return decoded;
            }
        }
        return raw;
    }

    private static boolean isAscii(final String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }
}
