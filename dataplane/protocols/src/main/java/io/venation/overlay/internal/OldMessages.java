package io.venation.overlay.internal;

import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** Remembers the broadcast messages that a node no longer keeps. Otherwise they would circulate again. */
class OldMessages {
    private final Members members;
    private final Limits limits;
    /** The latest ids, with their origins. A later message of the same origin can have arrived before. */
    private final SequencedMap<Digest, Digest> origins = new LinkedHashMap<>();
    /** By origin: the latest message that {@link #origins} no longer contains. Only later ones are new. */
    private final Map<Digest, Digest> forgotten = new HashMap<>();

    OldMessages(final Members members, final Limits limits) {
        this.members = members;
        this.limits = limits;
    }

    /** Returns whether a message of the same origin is later. */
    private static boolean isLater(final Digest id, final Digest other) {
        return id.word2() > other.word2() || id.word2() == other.word2() && id.word3() > other.word3();
    }

    void add(final Digest id, final Digest origin) {
        origins.put(id, origin);
        if (origins.size() > limits.idCount()) {
            final Map.Entry<Digest, Digest> oldest = origins.pollFirstEntry();
            forgotten.merge(oldest.getValue(), oldest.getKey(), (one, other) -> isLater(one, other) ? one : other);
            if (forgotten.size() > limits.memberCount()) {
                forgotten.keySet().removeIf(node -> members.find(node) == null);
            }
        }
    }

    /** Returns whether an id is one of the latest. */
    boolean contains(final Digest id) {
        return origins.containsKey(id);
    }

    /** Returns whether a message can have arrived before. */
    boolean contains(final Digest id, final Digest origin) {
        final Digest last = forgotten.get(origin);
        return contains(id) || last != null && !isLater(id, last);
    }
}
