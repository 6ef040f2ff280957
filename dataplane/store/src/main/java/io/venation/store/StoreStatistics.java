package io.venation.store;

/**
 * The size of a store.
 *
 * @param frames       number of frames.
 * @param bytesStored  frames × 12,288.
 * @param payloadBytes bytes of the frames that carry data, from their receipts.
 * @param bytesPut     12,288 for every frame that was put, including frames that were already stored. After a crash,
 *                     the value is that of the last mark.
 * @param roots        number of pinned frames.
 * @param quarantined  number of slots with damaged frames.
 * @param freeSlots    number of slots that a sweep has freed and that are not in use again.
 * @param segmentBytes length of the segment files.
 * @param indexBytes   length of the index file.
 */
public record StoreStatistics(
        long frames,
        long bytesStored,
        long payloadBytes,
        long bytesPut,
        long roots,
        long quarantined,
        long freeSlots,
        long segmentBytes,
        long indexBytes) {}
