package io.venation.cli.internal.http;

import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.EntryJson;
import io.venation.cli.internal.text.Json;
import io.venation.file.internal.RawPath;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryReader;
import io.venation.receipt.Digest;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Writes the entries of a directory as HTML or JSON. It never has all of them in memory.
 *
 * <p>One thread, that of the reader.
 *
 * @param entries a reader that has the directory open.
 * @param root    digest of the directory.
 */
record DirectoryListing(DirectoryReader entries, Digest root) {
    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>%1$s</title>
            <style>
              :root { color-scheme: light dark; }
              body { font: 14px/1.5 system-ui, sans-serif; margin: 2em auto; max-width: 70em; padding: 0 1em; }
              h1 { font-size: 1.3em; } h2 { font-size: 1em; margin: 2em 0 .5em; }
              table { border-collapse: collapse; width: 100%%; }
              td { padding: .3em .8em .3em 0; border-top: 1px solid #8886; vertical-align: top; overflow-wrap: anywhere; }
              td + td { white-space: nowrap; text-align: right; }
              pre { white-space: pre-wrap; overflow-wrap: anywhere; border: 1px solid #8886; border-radius: 4px; padding: .8em; }
            </style>
            <h1>%1$s</h1>
            <table>
            """;

    private static final String FOOT = """
            </table>
            <h2>Copy and change this site</h2>
            <p>The first command writes all files to a new directory. The second one publishes the directory under a new name.</p>
            <pre>venation store get %1$s %2$s --store %3$s
            venation snapshot create NAME %2$s --store %3$s</pre>
            <p><a href="%4$s">Permanent address</a> of this version</p>
            """;

    /** Writes an object with the root of the directory and an array of entries. */
    void writeJson(final PrintWriter out) {
        out.print("{\"root\":\"" + root + "\",\"entries\":[");
        final String[] separator = {"\n"};
        entries.forEach(entry -> {
            out.print(separator[0] + Json.of(EntryJson.of(entry)));
            separator[0] = ",\n";
        });
        out.print("\n]}\n");
    }

    /**
     * Writes a page.
     *
     * @param site     contains the directory.
     * @param address  permanent URL of the site.
     * @param path     names from the root of the site to the directory.
     * @param isSource whether links to directories lead to their listings even if they have an index page.
     */
    void writeHtml(
            final PublishedObject site,
            final String address,
            final List<ByteName> path,
            final boolean isSource,
            final PrintWriter out) {
        final StringBuilder title = new StringBuilder(site.name()).append('/');
        path.forEach(name -> title.append(text(name)).append('/'));
        out.print(HEAD.formatted(escape(title.toString())));
        final String end = isSource ? "?source" : "";
        if (!path.isEmpty()) {
            out.println("<tr><td><a href=\"../" + end + "\">../</a><td><td>");
        }
        entries.forEach(entry -> {
            final String link = "./" + SitePath.encode(entry.name());
            final String name = text(entry.name());
            switch (entry) {
                case final DirectoryEntry.File file -> row(out, link, name, Amount.of(file.length()), entry);
                case final DirectoryEntry.Directory inner ->
                    row(out, link + "/" + end, name + "/", Amount.count(inner.length(), "entry"), entry);
                case final DirectoryEntry.Tree tree ->
                    row(out, "", name, "map, " + Amount.count(tree.length(), "entry"), entry);
                case final DirectoryEntry.Link target ->
                    row(out, link + end, name + " → " + text(target.text()), "", entry);
            }
        });
        out.print(FOOT.formatted(site.root(), site.name(), escape(site.store()), address));
    }

    private static void row(
            final PrintWriter out,
            final String link,
            final String name,
            final String size,
            final DirectoryEntry entry) {
        final String text = escape(name);
        out.println("<tr><td>" + (link.isEmpty() ? text : "<a href=\"" + link + "\">" + text + "</a>") + "<td>" + size
                + "<td>" + entry.modified().truncatedTo(ChronoUnit.SECONDS));
    }

    /** Decodes a name, and makes characters visible that could change the displayed order. */
    private static String text(final ByteName name) {
        return RawPath.printable(name.bytes());
    }

    private static String escape(final String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
