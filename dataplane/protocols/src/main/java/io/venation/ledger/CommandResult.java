package io.venation.ledger;

import io.venation.internal.codec.ledger.CommandResultDecoder;
import io.venation.internal.codec.ledger.CommandResultEncoder;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A command that the ledger has applied, and its result. It is a leaf in the Merkle tree of a frame.
 *
 * @param client  id of the client; 0 for commands that change the ledger itself.
 * @param number  of the command, counted by the client.
 * @param height  of the frame in which the command was applied. If a later frame repeats the command, that frame has the
 *                same leaf.
 * @param index   in that frame.
 * @param command its bytes.
 * @param result  its result.
 */
public record CommandResult(long client, long number, long height, int index, byte[] command, byte[] result) {
    public byte[] toBytes() {
        final byte[] bytes = new byte
                [CommandResultEncoder.BLOCK_LENGTH
                        + CommandResultEncoder.commandHeaderLength()
                        + command.length
                        + CommandResultEncoder.resultHeaderLength()
                        + result.length];
        encode(new CommandResultEncoder(), new UnsafeBuffer(bytes));
        return bytes;
    }

    /** Writes the bytes of {@link #toBytes} to the beginning of a buffer, and returns their number. */
    public int encode(final CommandResultEncoder encoder, final MutableDirectBuffer buffer) {
        return encoder.wrap(buffer, 0)
                .client(client)
                .number(number)
                .height(height)
                .index(index)
                .putCommand(command, 0, command.length)
                .putResult(result, 0, result.length)
                .encodedLength();
    }

    /** Decodes a result of {@link #toBytes}. */
    static CommandResult parse(final byte... bytes) {
        final CommandResultDecoder decoder = new CommandResultDecoder()
                .wrap(
                        new UnsafeBuffer(bytes),
                        0,
                        CommandResultDecoder.BLOCK_LENGTH,
                        CommandResultDecoder.SCHEMA_VERSION);
        final byte[] command = new byte[decoder.commandLength()];
        decoder.getCommand(command, 0, command.length);
        final byte[] result = new byte[decoder.resultLength()];
        decoder.getResult(result, 0, result.length);
        return new CommandResult(
                decoder.client(), decoder.number(), decoder.height(), decoder.index(), command, result);
    }
}
