package io.venation.link;

/**
 * Chooses whether a {@link LinkMessageWriter} compresses messages before they enter frames. Readers need no setting.
 *
 * @param level of Zstandard, 1..{@value #LEVEL_LIMIT}; 0 for no compression.
 */
public record Compression(int level) {
    /** The highest level. Each one is slower than the one before. */
    public static final int LEVEL_LIMIT = 19;

    /** Stores messages as they are. */
    public static final Compression NONE = new Compression(0);

    /** Zstandard at level 1, which is the fastest. */
    public static final Compression ZSTD = new Compression(1);

    /**
     * Checks the level.
     *
     * @throws IllegalArgumentException if it is out of range.
     */
    public Compression {
        if (level < 0 || level > LEVEL_LIMIT) {
            throw new IllegalArgumentException("level=" + level + ": must be 0.." + LEVEL_LIMIT);
        }
    }

    /**
     * Parses the result of {@link #toString()}.
     *
     * @param text {@code none}, {@code zstd} or {@code zstd:LEVEL}.
     * @return the compression.
     * @throws IllegalArgumentException if the text is none of these.
     */
    public static Compression parse(final String text) {
        if (text.equalsIgnoreCase("none")) {
            return NONE;
        }
        if (!text.matches("(?i)zstd(:([1-9]|1[0-9]))?")) {
            throw new IllegalArgumentException(
                    "must be none, zstd, or zstd:LEVEL with a level from 1 to " + LEVEL_LIMIT + ", not '" + text + "'");
        }
        return text.contains(":") ? new Compression(Integer.parseInt(text.substring("zstd:".length()))) : ZSTD;
    }

    @Override
    public String toString() {
        return level == 0 ? "none" : "zstd:" + level;
    }
}
