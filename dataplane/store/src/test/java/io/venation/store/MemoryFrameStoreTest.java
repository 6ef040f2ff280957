package io.venation.store;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;

class MemoryFrameStoreTest extends LocalStoreContract {
    @Override
    LocalStore open(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        return new MemoryFrameStore(kernels, digestAlgorithm);
    }

    @Override
    FollowedStore follow() {
        return (FollowedStore) store;
    }
}
