package io.venation.host.internal.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.host.internal.connection.RequestCodec;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.SubmitDecoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.Ledger;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.NodeId;
import io.venation.session.internal.ControlText;
import io.venation.tree.internal.TreeNodeLayout;
import java.io.IOException;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes and checks the fields of the requests for ledgers. */
final class RequestFields {
    private RequestFields() {}

    static Epoch.Trust trust(final BooleanType trustsNobody) {
        return trustsNobody == BooleanType.T ? Epoch.Trust.NOBODY : Epoch.Trust.MEMBERS;
    }

    /** Decodes the members of an epoch. */
    static List<NodeId> members(final int length, final ControlText.Getter getter, final Epoch.Trust trust)
            throws IOException {
        final List<NodeId> nodes = nodes(length, getter);
        if (!trust.allows(nodes.size())) {
            throw new IOException("nodes: " + nodes.size() + " cannot keep the ledger");
        }
        return nodes;
    }

    static List<NodeId> nodes(final int length, final ControlText.Getter getter) throws IOException {
        return RequestCodec.ids(RequestCodec.bytes(length, Epoch.STRANGER_LIMIT * ReceiptLayout.DIGEST_LENGTH, getter));
    }

    /** Decodes the name of a ledger. */
    static String name(final int length, final ControlText.Getter getter) throws IOException {
        final String name = new String(RequestCodec.bytes(length, TreeNodeLayout.MAX_KEY_LENGTH, getter), UTF_8);
        if (!LedgerDefinition.isName(name)) {
            throw new IOException("the name of a ledger must have " + LedgerDefinition.NAME_RULE);
        }
        return name;
    }

    static byte[] command(final DirectBuffer message, final MessageHeaderDecoder header) throws IOException {
        final SubmitDecoder submit = new SubmitDecoder().wrapAndApplyHeader(message, 0, header);
        return RequestCodec.bytes(submit.commandLength(), Ledger.COMMAND_LIMIT, submit::getCommand);
    }
}
