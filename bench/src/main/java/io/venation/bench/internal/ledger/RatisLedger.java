package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.host.LowPriority;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Uses Apache Ratis with a state machine that does nothing, for comparison. Its log is on the disks of a majority, too. */
final class RatisLedger implements MeasuredLedger {
    private static final int MEMBER_COUNT = 3;

    /** Has no state, and the result of each command is empty. */
    private static final class Nothing extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(final TransactionContext transaction) {
            updateLastAppliedTermIndex(
                    transaction.getLogEntry().getTerm(),
                    transaction.getLogEntry().getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }

    private final MemberProcesses members;
    private final RaftClient client;
    private final AtomicLong answerCount = new AtomicLong();

    /**
     * Starts the members and connects to them.
     *
     * @param folder for the logs.
     * @param port   that is free at 127.0.0.2 to 127.0.0.4.
     */
    RatisLedger(final Path folder, final int port) throws IOException, InterruptedException {
        quieten();
        members = new MemberProcesses(folder, RatisLedger.class.getName());
        try {
            for (int i = 0; i < MEMBER_COUNT; i++) {
                members.start(folder.resolve("member-" + i).toString(), String.valueOf(port), String.valueOf(i));
            }
            for (int i = 0; i < MEMBER_COUNT; i++) {
                members.awaitLine(i);
            }
            final RaftProperties properties = new RaftProperties();
            RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, BenchLedgerCommand.WINDOW);
            client = RaftClient.newBuilder()
                    .setProperties(properties)
                    .setRaftGroup(group(port))
                    .build();
        } catch (final IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Ratis prints hundreds of lines otherwise. */
    private static void quieten() {
        System.setProperty("org.slf4j.simpleLogger.log.org.apache.ratis", "off");
    }

    private static RaftGroup group(final int port) {
        final List<RaftPeer> peers = IntStream.range(0, MEMBER_COUNT)
                .mapToObj(id -> RaftPeer.newBuilder()
                        .setId(String.valueOf(id))
                        .setAddress(MemberProcesses.host(id) + ":" + port)
                        .build())
                .toList();
        return RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, 1)), peers);
    }

    /**
     * Runs a member.
     *
     * @param args folder of the member, port, and number from 0.
     * @throws IOException if the member cannot start.
     */
    public static void main(final String[] args) throws IOException {
        LowPriority.lowerCompiler();
        quieten();
        final int port = Integer.parseInt(args[1]);
        final int id = Integer.parseInt(args[2]);
        final RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, MemberProcesses.host(id));
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(Path.of(args[0]).toFile()));
        try (RaftServer server = RaftServer.newBuilder()
                .setServerId(group(port).getPeers().stream()
                        .filter(peer -> peer.getId().toString().equals(args[2]))
                        .findFirst()
                        .orElseThrow()
                        .getId())
                .setGroup(group(port))
                .setProperties(properties)
                .setStateMachine(new Nothing())
                .build()) {
            server.start();
            System.out.println("ready");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    @Override
    public boolean submit(final DirectBuffer command, final int length) {
        final byte[] copy = new byte[length];
        command.getBytes(0, copy);
        client.async().send(Message.valueOf(ByteString.copyFrom(copy))).thenAccept(reply -> {
            if (reply.isSuccess()) {
                answerCount.incrementAndGet();
            }
        });
        return true;
    }

    @Override
    public long answerCount() {
        return answerCount.get();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(client, members);
    }
}
