package io.venation.link.internal.site;

import io.venation.link.internal.replica.Listing;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** One line of the {@link StreamList}. */
sealed interface ListEntry {
    /** Each site has a directory for this stream. */
    record Creation(String name) implements ListEntry {}

    /** Each site deletes a stream. The name is empty if the entry only repeats an earlier one. */
    record Removal(UUID streamId, String name) implements ListEntry {}

    /** The group continues without a stream, which returns if its site does. */
    record Omission(String name) implements ListEntry {}

    record Update(String name, Listing listing) implements ListEntry {}

    /** The in-sync set has reached an end of a stream. */
    record Round(String name, UUID epochId, long end) implements ListEntry {}

    /** The frames from {@code first} to this one repeat all that the earlier ones mean. */
    record Summary(long first) implements ListEntry {}

    default String line() {
        return switch (this) {
                    case Creation(String name) -> "2 create " + escape(name);
                    case Removal(UUID streamId, String name) -> "2 delete " + streamId + " " + escape(name);
                    case Omission(String name) -> "2 omit " + escape(name);
                    case Update(String name, Listing listing) ->
                        "2 " + (listing.isForming() ? "forming " : "stream ") + listing.streamId() + " "
                                + listing.epochId() + " " + listing.end() + " "
                                + listing.directories().entrySet().stream()
                                        .map(tags -> HexFormat.of().toHexDigits(tags.getKey()) + ":"
                                                + HexFormat.of().toHexDigits(tags.getValue()))
                                        .collect(Collectors.joining(","))
                                + " " + escape(name);
                    case Round(String name, UUID epochId, long end) ->
                        "2 round " + epochId + " " + end + " " + escape(name);
                    case Summary(long first) -> "2 summary " + first;
                }
                + "\n";
    }

    private static String escape(final String name) {
        return name.replace("%", "%25").replace("\n", "%0A");
    }

    /** Returns the entries of a frame, or throws an {@link IllegalArgumentException}. A frame of version 1 has one, whose name is not escaped. */
    static List<ListEntry> parse(final String frame) {
        if (!frame.endsWith("\n")) {
            throw new IllegalArgumentException("frame=" + frame);
        }
        final String lines = frame.startsWith("1 ") ? "2" + escape(frame.substring(1, frame.length() - 1)) : frame;
        return Arrays.stream(lines.split("\n")).map(ListEntry::parseLine).toList();
    }

    private static ListEntry parseLine(final String line) {
        final String kind = line.startsWith("2 ") ? words(line, 3)[1] : "";
        return switch (kind) {
            case "create" -> new Creation(words(line, 3)[2]);
            case "omit" -> new Omission(words(line, 3)[2]);
            case "summary" -> new Summary(Long.parseLong(words(line, 3)[2]));
            case "delete" -> {
                final String[] words = words(line, 4);
                yield new Removal(UUID.fromString(words[2]), words[3]);
            }
            case "round" -> {
                final String[] words = words(line, 5);
                yield new Round(words[4], UUID.fromString(words[2]), Long.parseLong(words[3]));
            }
            case "stream", "forming" -> {
                final String[] words = words(line, 7);
                final Map<Long, Long> directories = new HashMap<>();
                for (final String pair : words[5].isEmpty() ? new String[0] : words[5].split(",", -1)) {
                    final int colon = Math.max(0, pair.indexOf(':'));
                    directories.put(
                            Long.parseUnsignedLong(pair.substring(0, colon), 16),
                            Long.parseUnsignedLong(pair.substring(colon + 1), 16));
                }
                yield new Update(
                        words[6],
                        new Listing(
                                UUID.fromString(words[2]),
                                UUID.fromString(words[3]),
                                Long.parseLong(words[4]),
                                kind.equals("forming"),
                                directories));
            }
            default -> throw new IllegalArgumentException("line=" + line);
        };
    }

    /** Splits a line whose last word is a name, which can have spaces. */
    private static String[] words(final String line, final int count) {
        final String[] words = line.split(" ", count);
        if (words.length < count || line.contains("/")) {
            throw new IllegalArgumentException("line=" + line);
        }
        words[count - 1] = words[count - 1].replace("%0A", "\n").replace("%25", "%");
        return words;
    }
}
