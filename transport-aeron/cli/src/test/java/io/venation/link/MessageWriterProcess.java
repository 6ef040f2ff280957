package io.venation.link;

import io.venation.MixedMessages;
import io.venation.journal.Retention;
import io.venation.seal.ResultCode;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;

/**
 * Writes {@link MixedMessages} from its recovered position until it is killed. It notes in a file how many messages it has recovered, and then
 * how many another site has acknowledged. At most {@value #LEAD} messages wait for that.
 */
final class MessageWriterProcess {
    private static final int LEAD = 16 * MixedMessages.CYCLE;

    private MessageWriterProcess() {}

    /** Arguments: journal, file for the notes. */
    public static void main(final String[] arguments) throws Exception {
        try (LinkMessageWriter writer = LinkMessageWriter.open(
                        Path.of(arguments[0]), new Acknowledgement.Replicated(1), Retention.ALL);
                DataOutputStream notes = new DataOutputStream(new FileOutputStream(arguments[1], true))) {
            notes.writeLong(writer.recoveredCount());
            long next = MixedMessages.firstToWrite(writer);
            long noted = 0;
            while (true) {
                final long acknowledged = writer.acknowledgedCount();
                if (acknowledged != noted) {
                    notes.writeLong(acknowledged);
                    noted = acknowledged;
                }
                final long result =
                        next < acknowledged + LEAD ? MixedMessages.offer(writer, next) : ResultCode.BACK_PRESSURED;
                if (result > 0) {
                    next++;
                } else if (result == ResultCode.BACK_PRESSURED) {
                    Thread.sleep(1);
                } else {
                    throw new AssertionError("result=" + result);
                }
            }
        }
    }
}
