package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.venation.internal.codec.ledger.LedgerDefinitionDecoder;
import io.venation.internal.codec.ledger.LedgerDefinitionEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.store.LocalStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Describes a named ledger. It is an entry of the main ledger of the network, and never changes. Immutable.
 *
 * @param name    of the ledger, see {@link #isName}.
 * @param nonce   part of its id.
 * @param first   its first epoch.
 * @param earlier ids of the named ledgers that existed before, in the order of their creation. Only they can decide a transaction that
 *                has locked keys in this ledger.
 */
public record LedgerDefinition(String name, Digest nonce, Epoch first, List<Digest> earlier) {
    /** Most named ledgers in a network. The last definition fills an entry. */
    public static final int COUNT_LIMIT = 15;
    /** Describes the valid names, for messages. */
    public static final String NAME_RULE = "1 to 32 small letters, digits or hyphens, and must not begin with a hyphen";

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,31}");
    private static final String PREFIX = "\0L";

    /** Copies the list, and checks the name. */
    public LedgerDefinition {
        requireName(name);
        earlier = List.copyOf(earlier);
    }

    /** Returns whether a ledger can have a name. */
    public static boolean isName(final String name) {
        return NAME.matcher(name).matches();
    }

    static void requireName(final String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("the name of a ledger must have " + NAME_RULE);
        }
    }

    /** Returns the id of the ledger. In its signatures and receipts, it replaces the id of the network. */
    public Digest id() {
        return EpochHistory.network(first, nonce);
    }

    /** Returns the place of the ledger in the order of creation, from 1 to {@link #COUNT_LIMIT}. */
    public int number() {
        return earlier.size() + 1;
    }

    /** Returns the key of a definition in the main ledger. */
    public static byte[] key(final String name) {
        return (PREFIX + name).getBytes(US_ASCII);
    }

    /** Returns the definitions in a state of the main ledger, in the order of their creation. */
    public static List<LedgerDefinition> all(final CertifiedMap main) {
        final List<LedgerDefinition> all = new ArrayList<>();
        main.scan(key(""), (key, value) -> all.add(parse(key, value)));
        all.sort(Comparator.comparingInt(LedgerDefinition::number));
        return all;
    }

    /** Does the same for a state whose frames are in a store. */
    public static List<LedgerDefinition> all(final LocalStore store, final LedgerState main) {
        return all(new CertifiedMap(main, store));
    }

    /** Returns the value of the entry. */
    byte[] toBytes() {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final LedgerDefinitionEncoder encoder = new LedgerDefinitionEncoder().wrap(buffer, 0);
        NodeTypes.put(encoder.nonce(), nonce);
        final LedgerDefinitionEncoder.EarlierEncoder group = encoder.earlierCount(earlier.size());
        earlier.forEach(ledger -> NodeTypes.put(group.next().ledger(), ledger));
        final byte[] epoch = first.toBytes();
        encoder.putFirst(epoch, 0, epoch.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Decodes an entry.
     *
     * @throws IllegalArgumentException if it is no definition.
     */
    static LedgerDefinition parse(final byte[] key, final byte[] value) {
        final String text = new String(key, US_ASCII);
        if (value == null || !text.startsWith(PREFIX)) {
            throw new IllegalArgumentException("the entry defines no ledger");
        }
        try {
            final LedgerDefinitionDecoder decoder = new LedgerDefinitionDecoder()
                    .wrap(
                            new UnsafeBuffer(value),
                            0,
                            LedgerDefinitionDecoder.BLOCK_LENGTH,
                            LedgerDefinitionDecoder.SCHEMA_VERSION);
            final Digest nonce = NodeTypes.digest(decoder.nonce());
            final LedgerDefinitionDecoder.EarlierDecoder group = decoder.earlier();
            final List<Digest> earlier =
                    NodeTypes.list(group, group.count(), COUNT_LIMIT - 1, entry -> NodeTypes.digest(entry.ledger()));
            final byte[] epoch = new byte[decoder.firstLength()];
            decoder.getFirst(epoch, 0, epoch.length);
            return new LedgerDefinition(text.substring(PREFIX.length()), nonce, Epoch.parse(epoch), earlier);
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the definition of the ledger is cut off", e);
        }
    }
}
