package io.venation.aeron.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.frame.internal.PrintableText;
import io.venation.internal.codec.security.AccessReplyDecoder;
import io.venation.internal.codec.security.AccessReplyEncoder;
import io.venation.internal.codec.security.AccessRequestEncoder;
import io.venation.internal.codec.security.MessageHeaderDecoder;
import io.venation.internal.codec.security.MessageHeaderEncoder;
import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tells a trusted node what listens at a port, and whether the node may use it. It names no stream and no directory.
 *
 * @param command           that runs the server.
 * @param missingPermission its printed form, with a placeholder for the object; empty if the node may use the server.
 */
public record Access(String command, String missingPermission) {
    private static final int TEXT_LIMIT = 256;
    /** The permission becomes part of a command for the user. */
    private static final Pattern PERMISSION = Pattern.compile("[a-zA-Z:-]*");

    public static byte[] request() {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH]);
        new AccessRequestEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
        return message.byteArray();
    }

    byte[] encode() {
        final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
        final byte[] first = command.getBytes(UTF_8);
        final byte[] second = missingPermission.getBytes(UTF_8);
        final AccessReplyEncoder reply = new AccessReplyEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .putCommand(first, 0, first.length)
                .putMissingPermission(second, 0, second.length);
        return Arrays.copyOf(message.byteArray(), reply.limit());
    }

    /** Reads a reply, whose header is valid. */
    static Access decode(final DirectBuffer message, final int length) throws IOException {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final AccessReplyDecoder reply = new AccessReplyDecoder()
                .wrap(message, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        final int headerLength = AccessReplyDecoder.commandHeaderLength();
        final byte[] command = room(reply.limit() + headerLength <= length ? reply.commandLength() : -1);
        require(reply.limit() + 2 * headerLength + command.length <= length);
        reply.getCommand(command, 0, command.length);
        final byte[] permission = room(reply.missingPermissionLength());
        require(reply.limit() + headerLength + permission.length <= length);
        reply.getMissingPermission(permission, 0, permission.length);
        final String missing = new String(permission, UTF_8);
        return new Access(
                PrintableText.of(new String(command, UTF_8)),
                PERMISSION.matcher(missing).matches() ? missing : "PERMISSION");
    }

    private static byte[] room(final int length) throws IOException {
        require(length >= 0 && length <= TEXT_LIMIT);
        return new byte[length];
    }

    private static void require(final boolean isValid) throws IOException {
        if (!isValid) {
            throw new IOException("the other end sent an invalid message");
        }
    }
}
