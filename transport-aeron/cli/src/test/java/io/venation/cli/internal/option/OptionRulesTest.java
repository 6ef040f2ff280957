package io.venation.cli.internal.option;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
final class OptionRulesTest {
    @TempDir
    private Path folder;

    /** In the words, @ stands for the directory of the test. */
    private CommandRun run(final int exitCode, final String words) {
        final CommandRun run = CommandRun.of(words.replace("@", folder + "/").split(" ", -1));
        assertEquals(exitCode, run.exitCode(), run::toString);
        return run;
    }

    /** The command runs once for each of the options. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            link write @d --last-position | --lines --framed --positions --max-length=1k --compress=zstd | with --last-position
            link write @d --last-position | --keep=7d --timeout=1s --acknowledge=durable --print-acknowledged | with --last-position
            link write @d                 | --positions --print-acknowledged --compress=zstd | needs --lines or --framed
            link write @d --lines=false   | --positions                                      | needs --lines or --framed
            link write @d                 | --max-length=1k                                  | on a byte stream
            link write @d --lines         | --framed                                         | give only one
            link write @d --timeout=1s    | --timeout=2s                                     | only once
            link run @d                   | --min-in-sync=2 --failover-after=1s              | needs --arbiter
            link run @d                   | --arbiter-ca=f --arbiter-cert=f --arbiter-key=f --arbiter-login=f | needs --arbiter
            link run @d                   | --kafka-advertise=a:1 --kafka-cert=f --kafka-key=f --kafka-users=f | needs --kafka
            link run @d                   | --restart                                        | without --peer
            link run @d                   | --json                                           | prints only its log
            link run @d --keys @keys      | --name=a                                         | with keys
            link source @d                | --password-file=f --tcp=AUTO                     | without keys
            receive --into @d             | --password-file=f --tcp=auto                     | without keys
            send @ --to 127.0.0.1:1       | --password-file=f --tcp=auto                     | without keys
            hash @d                       | --profile=small                                  | no media driver
            link source @d --page 0       | --page-open                                      | with --page=0
            link arbiter http://127.0.0.1:1/a --pause | --resume                             | give only one
            link status @d                | --profile=small                                  | no media driver
            --profile small link run @d   | --profile=default                                | is repeated
            keys --password-file f list --keys @d | --password-file=g                        | is repeated
            node start --dir @d           | --grace=1h --copies=2 --stale-names              | needs --store
            node start --dir @d           | --members=manual --trust=members --public        | needs --ledger or --store
            node start --dir @d --ledger --members manual | --trust=members                  | with --members=manual
            node start --dir @d --store --page 0 | --stale-names --page-open                 | with --page=0
            node status --dir @d          | --profile=small                                  | no media driver
            ledger get k --dir @d         | --disclose                                       | needs --proof
            ledger members --dir @d       | --yes                                            | needs --approve
            inspect -                     | --trust=nobody                                   | no receipt of a ledger
            try                           | --nodes=3 --port=0 --seconds=1 --seed=1 --json   | without a scenario
            try                           | --faults=1 --disk-faults=1 --arbiter=a           | without a scenario
            try link                      | --arbiter-ca=f                                   | needs --arbiter
            try nodes                     | --seed=1 --json                                  | needs --seconds
            """)
    void shouldRefuseAnOptionThatItWouldIgnore(final String command, final String options, final String cause) {
        for (final String option : options.split(" ", -1)) {
            final String error = run(2, command + " " + option).err();
            assertTrue(error.contains(option.split("=", 2)[0]) && error.contains(cause), error);
            assertFalse(Files.exists(folder.resolve("d")), option);
        }
    }

    @Test
    void shouldOnlyReportAnEntryOfASharedFile() throws IOException {
        final Path file = Files.writeString(folder.resolve("config"), "keep=7d\nlines=true");
        assertEquals("", run(0, "link write @d --config @config").err());
        final CommandRun last = run(0, "link write @d --config @config --last-position");
        assertEquals("-1\n", last.out());
        assertTrue(
                last.err().contains(file + ": not used: keep in line 1 (no effect with --last-position)"),
                last::toString);
        run(2, "link write @d --config @config --last-position --keep 1d");
    }
}
