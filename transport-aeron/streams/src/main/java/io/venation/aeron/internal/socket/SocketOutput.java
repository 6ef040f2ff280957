package io.venation.aeron.internal.socket;

import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramLayout;
import io.venation.security.internal.DatagramPeer;
import java.nio.ByteBuffer;

/**
 * Encrypts datagrams straight into a batch. Adjacent ones take one call of the cipher.
 *
 * @param batch  of the socket.
 * @param cipher null if the socket is not encrypted.
 */
public record SocketOutput(DatagramBatch batch, DatagramCipher cipher) implements DatagramOutput {
    private int overhead() {
        return cipher == null ? 0 : DatagramLayout.OVERHEAD;
    }

    @Override
    public int room(final int length) {
        return batch.room(length + overhead());
    }

    @Override
    public void add(
            final ByteBuffer from, final int offset, final int length, final int count, final DatagramPeer peer) {
        if (cipher == null) {
            batch.bytes().put(batch.endOffset(), from, offset, count * length);
        }
        if (cipher == null || cipher.encryptRun(from, offset, length, count, batch.bytes(), batch.endOffset(), peer)) {
            batch.added(count * (length + overhead()));
        }
    }

    @Override
    public boolean flush() {
        return batch.flush();
    }
}
