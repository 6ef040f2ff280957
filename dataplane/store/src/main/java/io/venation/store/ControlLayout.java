package io.venation.store;

import io.venation.frame.internal.Relation;
import io.venation.internal.codec.store.StoreControlEncoder;
import io.venation.internal.codec.store.StoreReaderEntryEncoder;

/**
 * Layout of the control file. It holds the values that the writer shows to readers while the store is open, and the
 * list of readers.
 *
 * <pre>
 *   0          4,096                                                        8,192            + 8
 *   +----------+----------------------------------------------------------+----------------+----------------+-- … --+
 *   |  header  | state, index generation, epoch, position, durable        | reader 0 epoch | reader 1 epoch |       |
 *   |          | position, journal generation, frame count: u64 each      | u64            | u64            |  1,024|
 *   +----------+----------------------------------------------------------+----------------+----------------+-- … --+
 * </pre>
 */
final class ControlLayout {
    static final int STATE_OFFSET = 4_096;
    static final int INDEX_GENERATION_OFFSET = STATE_OFFSET + 8;
    static final int EPOCH_OFFSET = STATE_OFFSET + 16;
    static final int POSITION_OFFSET = STATE_OFFSET + 24;
    static final int DURABLE_POSITION_OFFSET = STATE_OFFSET + 32;
    static final int JOURNAL_GENERATION_OFFSET = STATE_OFFSET + 40;
    static final int FRAME_COUNT_OFFSET = STATE_OFFSET + 48;
    static final int READERS_OFFSET = 8_192;
    static final int READER_LENGTH = 8;
    static final int READER_COUNT = 1_024;
    static final int LENGTH = READERS_OFFSET + READER_COUNT * READER_LENGTH;

    static {
        Relation.holds(STATE_OFFSET == 4_096 + StoreControlEncoder.stateEncodingOffset(), "STATE_OFFSET");
        Relation.holds(
                INDEX_GENERATION_OFFSET == 4_096 + StoreControlEncoder.indexGenerationEncodingOffset(),
                "INDEX_GENERATION_OFFSET");
        Relation.holds(EPOCH_OFFSET == 4_096 + StoreControlEncoder.epochEncodingOffset(), "EPOCH_OFFSET");
        Relation.holds(POSITION_OFFSET == 4_096 + StoreControlEncoder.positionEncodingOffset(), "POSITION_OFFSET");
        Relation.holds(
                DURABLE_POSITION_OFFSET == 4_096 + StoreControlEncoder.durablePositionEncodingOffset(),
                "DURABLE_POSITION_OFFSET");
        Relation.holds(
                JOURNAL_GENERATION_OFFSET == 4_096 + StoreControlEncoder.journalGenerationEncodingOffset(),
                "JOURNAL_GENERATION_OFFSET");
        Relation.holds(
                FRAME_COUNT_OFFSET == 4_096 + StoreControlEncoder.frameCountEncodingOffset(), "FRAME_COUNT_OFFSET");
        Relation.holds(READER_LENGTH == StoreReaderEntryEncoder.BLOCK_LENGTH, "READER_LENGTH");
    }

    private ControlLayout() {}
}
