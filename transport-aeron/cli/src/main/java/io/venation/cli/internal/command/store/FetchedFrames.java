package io.venation.cli.internal.command.store;

import io.venation.replica.FetchResult;

/** Contains a {@link FetchResult} with the names that it has in the JSON of {@code snapshot sync}. */
record FetchedFrames(
        long framesFetched, long bytesFetched, long framesShared, long rejected, long missing, long malformed) {
    static FetchedFrames of(final FetchResult sum) {
        return new FetchedFrames(
                sum.fetched(), sum.fetchedBytes(), sum.shared(), sum.rejected(), sum.missing(), sum.malformed());
    }
}
