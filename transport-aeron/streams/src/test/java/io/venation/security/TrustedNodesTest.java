package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedNodesTest {
    private final NodeId idA = NodeKey.generate().id();
    private final NodeId idB = NodeKey.generate().id();

    TrustedNodesTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(
            strings = {"/srv/my inbox", "/a #b", "/it's here ", "/a\"b", "/a#b", "/a\u00A0b", "/a store-read", "/a h:1"
            })
    void shouldReadTheDirectoryThatItWrote(final String directory) {
        final TrustedNode node = new TrustedNode(
                "a",
                idA,
                List.of(
                        new Permission(Permission.Kind.SEND, directory),
                        new Permission(Permission.Kind.DELETE, directory)),
                "host:1");
        assertEquals(List.of(node), TrustedNodes.parse(node + " # it's \"new\"").nodes());
    }

    @Test
    void shouldReadAListAsPeopleTypeIt() throws IOException {
        final TrustedNodes nodes = TrustedNodes.parse(
                (" # sites\r\na\u00A0" + idA + "\t'send:/a b', member\u00A0h:1 # office\r\nb " + idB + " send:/a b")
                        .getBytes(StandardCharsets.UTF_16),
                "trusted");
        assertEquals("[a " + idA + " send:\"/a b\",member h:1]", nodes.nodes().toString());
        assertTrue(nodes.faults().getFirst().matches("line 3: .* in quotes.*"), nodes.faults()::toString);
        assertTrue(nodes.with(new TrustedNode("a", idA, List.of(), "")).text().contains(" - # office\n"));
    }

    @Test
    void shouldNotTakeTheEndOfADirectoryForAComment() {
        final TrustedNodes nodes =
                TrustedNodes.parse("a " + idA + " send:/srv/inbox #2\nb " + idB + " send:\"/srv/inbox\" #2");
        assertNull(nodes.find(idA));
        assertTrue(nodes.faults().getFirst().startsWith("line 1: the end can be a comment"));
        final TrustedNode quoted = nodes.find(idB);
        assertEquals(
                List.of(quoted), TrustedNodes.parse(nodes.with(quoted).text()).nodes());
    }

    @Test
    void shouldKeepCommentsAndInvalidLines() {
        final String text = "# sites\n\nsite-a " + idA + " read:orders,store-read 10.0.0.1:40912\nsite-x 1234\n";
        final TrustedNodes nodes = TrustedNodes.parse(text);
        assertEquals(text, nodes.text());
        assertEquals(1, nodes.faults().size());
        assertTrue(nodes.faults().getFirst().startsWith("line 4: 1234: is not a complete node id"));
        final TrustedNodes changed = nodes.with(new TrustedNode("site-b", idB, List.of(), "site-b.example:40912"));
        assertEquals(text + "site-b " + idB + " - site-b.example:40912\n", changed.text());
        assertEquals("site-a", changed.find(idA).name());
        assertEquals(text, changed.without("site-b").text());
        assertNull(changed.without("site-a").find(idA));
    }

    @Test
    void shouldGiveEachNodeOneName() {
        final TrustedNodes nodes = TrustedNodes.parse("site-a " + idA);
        for (final TrustedNode wrong :
                List.of(new TrustedNode("site-a", idB, List.of(), ""), new TrustedNode("site-b", idA, List.of(), ""))) {
            final String message = assertThrows(IllegalArgumentException.class, () -> nodes.with(wrong))
                    .getMessage();
            assertTrue(message.endsWith("venation keys remove site-a"), message);
            assertEquals(1, TrustedNodes.parse(nodes.text() + wrong).nodes().size());
        }
        assertThrows(IllegalArgumentException.class, () -> nodes.without("site-b"));
    }

    @Test
    void shouldFindEveryTypingErrorOfACharacter() {
        final String text = idA.toString();
        assertEquals(idA, NodeId.parse(text.toUpperCase(java.util.Locale.ROOT).replace("-", "")));
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) != '-') {
                final String wrong = text.substring(0, i) + (text.charAt(i) == 'x' ? 'y' : 'x') + text.substring(i + 1);
                assertThrows(IllegalArgumentException.class, () -> NodeId.parse(wrong), wrong);
            }
        }
        assertThrows(IllegalArgumentException.class, () -> NodeId.parse(text.substring(5)));
    }

    @ParameterizedTest
    @CsvSource({
        "send:/srv/inbox, send:/srv/inbox, true",
        "send:/srv/inbox, send:/srv/inbox/a/b, true",
        "send:/srv/inbox, send:/srv/inbox2, false",
        "send:/srv/inbox, send:/srv/inbox/../other, false",
        "send:/srv/inbox, send:/srv, false",
        "delete:/srv/my inbox, delete:/srv/my inbox/a, true",
        "send:/srv/inbox, delete:/srv/inbox, false",
        "owners:/srv/inbox, owners:/srv/inbox/../other, false",
        "hard-links:/srv, hard-links:/srv/inbox, true",
        "read:orders, read:orders, true",
        "read:orders, read:orders2, false",
        "store-read, store-read, true",
        "read:*, read:orders, true",
        "promote:*, promote:orders, true",
        "read:*, promote:orders, false",
        "read:orders, read:*, false",
        "store-read, store-write, false",
        "store-write, store-read, false"
    })
    void shouldAllowOnlyWhatAPermissionCovers(final String permission, final String request, final boolean isAllowed) {
        final TrustedNode node = new TrustedNode("site-a", idA, TrustedNode.parsePermissions(permission), "");
        final Permission wanted = Permission.parse(request);
        assertEquals(isAllowed, node.allows(wanted.kind(), wanted.object()));
        assertFalse(new TrustedNode("site-a", idA, List.of(), "").allows(wanted.kind(), wanted.object()));
    }

    /** The user copies the command. The peer chooses the names of files and directories. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /srv/inbox/a/report.csv        | store-read,send:/srv/inbox/a
            /srv/inbox/a,send:/etc/cron.d/x | store-read,PERMISSION
            /srv/inbox/a;reboot;/x         | store-read,PERMISSION
            /srv/inbox/$(reboot)/x         | store-read,PERMISSION
            """)
    void shouldSuggestNoPermissionThatThePeerHasWritten(final String path, final String allowed) {
        final TrustedNode node = new TrustedNode("site-a", idA, TrustedNode.parsePermissions("store-read"), "");
        final String refusal = node.refusal(Permission.Kind.SEND, path);
        assertTrue(refusal.endsWith("venation keys trust site-a " + idA + " --allow " + allowed), refusal);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "all",
                "send",
                "send:",
                "send:inbox",
                "read:",
                "read:a b",
                "store-read:x",
                "store-read: no",
                "store-read,",
                "delete:inbox",
                "send:/a store-read",
                "send:\"/a b"
            })
    void shouldRefuseAnInvalidPermission(final String text) {
        assertThrows(IllegalArgumentException.class, () -> TrustedNode.parsePermissions(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            read:ord*                  | pattern
            promote:order?             | pattern
            read:"orders"              | quotes
            read:orders;               | commas
            read:orders;promote:orders | commas
            read:/srv/link/orders      | path
            read:orders/               | path
            send:/srv/inbox/*          | star
            send:/srv/inbox;store-read | semicolon
            send:/srv/"inbox"          | quote
            """)
    void shouldRefuseAPermissionThatWouldMatchNothing(final String text, final String cause) {
        final String message = assertThrows(IllegalArgumentException.class, () -> Permission.parse(text))
                .getMessage();
        assertTrue(message.startsWith(text + ": ") && message.contains(cause), message);
        assertEquals(
                List.of("line 1: " + message),
                TrustedNodes.parse("a " + idA + " " + text + " host:1").faults());
    }

    /** A script can append a line twice. */
    @Test
    void shouldNotTrustARemovedNodeThroughARepeatedLine() {
        final TrustedNodes nodes = TrustedNodes.parse("site-a " + idA + "\nsite-a " + idA + "\nother " + idA);
        assertNull(TrustedNodes.parse(nodes.without("site-a").text()).find(idA));
        final TrustedNode old = nodes.find(idA);
        assertNull(
                TrustedNodes.parse(nodes.replace(old, old.withId(idB)).text()).find(idA));
    }

    /** Otherwise the member could replace the key in its line, and would then have two trusted keys. */
    @Test
    void shouldKnowAMemberThatHasALineOfItsOwn() {
        final TrustedNodes nodes = TrustedNodes.parse("bob " + idA + " operate");
        assertFalse(nodes.isMember(idA));
        assertTrue(nodes.and(List.of(TrustedNode.unnamed(idA, List.of(Permission.MEMBER), "")), Set.of())
                .isMember(idA));
    }
}
