package io.venation.bench.internal.publish;

import io.venation.cli.internal.process.CommandFailure;

/** Replaces the marked parts of a Markdown page, and keeps its other text. */
final class Page {
    private static final String END = "<!-- end -->";

    private Page() {}

    /** Returns the text with new content for a part. It appends a part that the text lacks. */
    static String with(final String text, final String name, final String content) {
        final String mark = "<!-- bench publish: " + name + " -->";
        final String part = mark + "\n\n" + content + "\n\n" + END;
        final int start = text.indexOf(mark);
        if (start < 0) {
            return text + "\n## " + name + "\n\n" + part + "\n";
        }
        final int end = text.indexOf("<!-- ", start + mark.length());
        if (!text.startsWith(END, end)) {
            throw new CommandFailure("the page lacks " + END + " after " + mark + ". Add it");
        }
        return text.substring(0, start) + part + text.substring(end + END.length());
    }
}
