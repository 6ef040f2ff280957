package io.venation.tuning;

import io.venation.tuning.internal.ChannelLimits;
import io.venation.tuning.internal.Setting;
import io.venation.tuning.internal.TypedText;
import io.venation.tuning.internal.Units;
import io.venation.tuning.internal.UserDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Contains settings that change the speed of streams, and never their content. The two ends of a stream can have different
 * profiles. A profile is a properties file, and has the values of {@code default} for all keys that it omits. Immutable.
 */
public final class Profile {
    /** System property: the name of {@link #current()}. */
    public static final String PROPERTY = "venation.profile";
    /** Name of the profile that applies if none is chosen. */
    public static final String DEFAULT = "default";
    /** Names of the profiles that come with Venation. */
    public static final List<String> SHIPPED = List.of(DEFAULT, "low-latency", "small");

    private static final Path SYSTEM_DIRECTORY = Path.of("/etc/venation/profiles");
    private static final String ENDING = ".properties";
    private static final int LENGTH_LIMIT = 64 * 1024;
    private static final int BATCH_LIMIT = 16;

    private static volatile Profile current;

    /** Names a value of a profile. */
    public enum Key {
        /** See {@link Profile#ipcTermLength()}. */
        IPC_TERM,
        /** See {@link Profile#loopbackTermLength()}. */
        LOOPBACK_TERM,
        /** See {@link Profile#loopbackMtu()}. */
        LOOPBACK_MTU,
        /** See {@link Profile#batch()}. */
        BATCH,
        /** See {@link Profile#idle()}. */
        IDLE,
        /** See {@link Profile#threads()}. */
        THREADS;

        /** Returns the key as it is written in a file. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '.');
        }
    }

    /** Tells how the media driver waits if it gets no signal. With the first two, a driver with one thread usually gets signals. */
    public enum Idle {
        /** Spins, then yields, then sleeps for up to 100 µs. */
        BACKOFF,
        /** Sleeps for 200 µs. */
        SLEEP,
        /** Offers the core to other threads, and never sleeps. */
        YIELD,
        /** Keeps the core. */
        SPIN
    }

    /** Tells how many threads the media driver has. */
    public enum Threads {
        /** One. */
        SHARED,
        /** One that sends and receives, and one that opens and closes streams. */
        SHARED_NETWORK,
        /** One that sends, one that receives, and one that opens and closes streams. */
        DEDICATED
    }

    private final String name;
    private final Map<Key, String> values;

    private Profile(final String name, final Map<Key, String> values) {
        this.name = name;
        this.values = values;
    }

    /**
     * Returns the profile that the system property {@link #PROPERTY} names, or the default. The method reads the file only
     * when the name has changed.
     *
     * @return the profile.
     * @throws IllegalArgumentException as {@link #named}.
     */
    public static Profile current() {
        final String name = System.getProperty(PROPERTY, DEFAULT);
        Profile profile = current;
        if (profile == null || !profile.name.equals(name)) {
            profile = named(name);
            current = profile;
        }
        return profile;
    }

    /**
     * Reads a profile.
     *
     * @param name of a shipped profile, or of a file {@code NAME.properties} in {@code ~/.config/venation/profiles} or {@code
     *             /etc/venation/profiles}. A name with a slash is the path of a file.
     * @return the profile.
     * @throws IllegalArgumentException if there is no such profile, or it has wrong entries. The message lists all of them.
     */
    public static Profile named(final String name) {
        final Map<Key, String> values = new EnumMap<>(Key.class);
        if (!name.equals(DEFAULT)) {
            values.putAll(named(DEFAULT).values);
        }
        final List<TypedText.Line> lines = read(name);
        final List<String> errors = new ArrayList<>();
        for (final Setting setting : Setting.parse(lines)) {
            try {
                final String value = setting.value(false);
                final Key key = find(Key.values(), setting.key());
                if (key == null) {
                    throw new IllegalArgumentException(setting.key() + ": must be one of " + names(Key.values()));
                }
                values.put(key, checked(key, value));
            } catch (final IllegalArgumentException e) {
                errors.add("line " + setting.line().number() + ": " + e.getMessage());
            }
        }
        if (!errors.isEmpty()) {
            throw new IllegalArgumentException("profile " + lines.getFirst().file() + ": " + String.join("; ", errors));
        }
        return new Profile(name, values);
    }

    /**
     * Returns the file in which this user keeps a profile.
     *
     * @param name as for {@link #named}, but not that of a shipped profile.
     * @return the path; the file need not exist.
     */
    public static Path file(final String name) {
        if (name.contains("/")) {
            return Path.of(name);
        }
        return UserDirectory.CONFIG.find("venation/profiles/" + name + ENDING, "");
    }

    private static List<TypedText.Line> read(final String name) {
        try (InputStream in = open(name)) {
            return TypedText.read(
                    in, SHIPPED.contains(name) ? name : source(name).toString(), LENGTH_LIMIT);
        } catch (final NoSuchFileException e) {
            throw new IllegalArgumentException(
                    "profile " + name + ": " + file(name) + " does not exist. Use one of " + String.join(", ", SHIPPED)
                            + ", or measure this machine: venation tune ipc --name " + name,
                    e);
        } catch (final IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("profile " + name + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static Path source(final String name) {
        final Path own = file(name);
        return name.contains("/") || Files.exists(own) ? own : SYSTEM_DIRECTORY.resolve(name + ENDING);
    }

    private static InputStream open(final String name) throws IOException {
        if (SHIPPED.contains(name)) {
            return Profile.class.getResourceAsStream(name + ENDING);
        }
        final Path file = source(name);
        if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
            throw new IOException(file + " is not a regular file"); // a second reader of a pipe would get nothing
        }
        return Files.newInputStream(file);
    }

    /** Returns a value if it is valid. */
    private static String checked(final Key key, final String value) {
        final String rule = switch (key) {
            case IPC_TERM, LOOPBACK_TERM ->
                ChannelLimits.isTermLength(parseSize(value)) ? null : ChannelLimits.TERM_LENGTH_RULE;
            case LOOPBACK_MTU -> ChannelLimits.isMtu(parseSize(value)) ? null : ChannelLimits.MTU_RULE;
            case BATCH -> parseSize(value) >= 1 && parseSize(value) <= BATCH_LIMIT ? null : "1.." + BATCH_LIMIT;
            case IDLE -> find(Idle.values(), value) != null ? null : "one of " + names(Idle.values());
            case THREADS -> find(Threads.values(), value) != null ? null : "one of " + names(Threads.values());
        };
        if (rule != null) {
            throw new IllegalArgumentException(key + "=" + value + ": must be " + rule);
        }
        return value;
    }

    /** Returns -1 if the text is no size. */
    private static long parseSize(final String text) {
        return Units.bytes(text, Units.BINARY).orElse(-1);
    }

    private static <T> T find(final T[] choices, final String text) {
        for (final T choice : choices) {
            if (nameOf(choice).equalsIgnoreCase(text)) {
                return choice;
            }
        }
        return null;
    }

    private static String nameOf(final Object choice) {
        return choice.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String names(final Object[] choices) {
        return String.join(", ", Arrays.stream(choices).map(Profile::nameOf).toList());
    }

    /**
     * Returns a copy with one other value.
     *
     * @param key   of the value.
     * @param value as it is written in a file.
     * @return the copy, which has the same name.
     * @throws IllegalArgumentException if the value is out of range.
     */
    public Profile with(final Key key, final String value) {
        final Map<Key, String> changed = new EnumMap<>(values);
        changed.put(key, checked(key, value));
        return new Profile(name, changed);
    }

    /** Returns a value as it is written in a file. */
    public String value(final Key key) {
        return values.get(key);
    }

    /** Returns the term length of streams in shared memory, in bytes. */
    public int ipcTermLength() {
        return (int) parseSize(value(Key.IPC_TERM));
    }

    /** Returns the term length of streams to a loopback address, in bytes. */
    public int loopbackTermLength() {
        return (int) parseSize(value(Key.LOOPBACK_TERM));
    }

    /** Returns the length of datagrams to a loopback address, in bytes. */
    public int loopbackMtu() {
        return (int) parseSize(value(Key.LOOPBACK_MTU));
    }

    /** Returns the most frames that a sender claims and seals at a time, 1..16. */
    public int batch() {
        return (int) parseSize(value(Key.BATCH));
    }

    /** Returns how the media driver waits. */
    public Idle idle() {
        return find(Idle.values(), value(Key.IDLE));
    }

    /** Returns the threads of the media driver. */
    public Threads threads() {
        return find(Threads.values(), value(Key.THREADS));
    }

    @Override
    public String toString() {
        return name + values;
    }
}
