package io.venation.security.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.venation.security.SharedSecret;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends datagrams from a client's endpoints to a server's, without sockets. */
final class DatagramCipherTest {
    private static final InetSocketAddress SOURCE = new InetSocketAddress("127.0.0.1", 4_000);
    private static final byte[] SECRET = {1, 2, 3};
    private static final long LIFE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SEED = 14;

    private final Random random = new Random(SEED);
    private final DatagramKeys clientKeys = new DatagramKeys(LIFE_NS);
    private final DatagramKeys serverKeys = new DatagramKeys(LIFE_NS);
    private final DatagramPeer server = clientKeys.add(true);
    private final DatagramPeer client = serverKeys.add(false);
    private final Deque<byte[]> line = new ArrayDeque<>();
    private final AtomicCounter refusals = new CountersManager(direct(4_096), direct(1_024)).newCounter("refusals");
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(65_504);
    private long nowNs;

    private final DatagramCipher clientSender = cipher(clientKeys, true);
    private final DatagramCipher clientReceiver = cipher(clientKeys, false);
    private final DatagramCipher serverSender = cipher(serverKeys, true);
    private final DatagramCipher serverReceiver = cipher(serverKeys, false);

    private DatagramCipher cipher(final DatagramKeys keys, final boolean isSender) {
        return new DatagramCipher(keys, isSender, this::take, () -> nowNs, refusals);
    }

    private static UnsafeBuffer direct(final int length) {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, 64));
    }

    private InetSocketAddress take(final ByteBuffer target) {
        target.clear();
        if (line.isEmpty()) {
            return null;
        }
        target.put(line.remove());
        return SOURCE;
    }

    @BeforeEach
    void connect() {
        SharedSecret.connect(clientKeys, server, serverKeys, client, SECRET);
    }

    private byte[] bytes(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] encrypt(final DatagramCipher cipher, final DatagramPeer peer, final byte[] plain) {
        final ByteBuffer encrypted =
                cipher.encrypt(ByteBuffer.allocateDirect(plain.length).put(0, plain), peer);
        final byte[] datagram = new byte[encrypted.remaining()];
        encrypted.get(datagram);
        return datagram;
    }

    /** Returns the contents of a datagram, or null if it is dropped. */
    private byte[] receive(final DatagramCipher cipher, final byte[] datagram) {
        line.add(datagram);
        final long refusedCount = refusals.get();
        final InetSocketAddress source = cipher.receive(buffer);
        assertEquals(refusedCount + (source == null ? 1 : 0), refusals.get());
        if (source == null) {
            return null;
        }
        assertEquals(SOURCE, source);
        assertNotNull(PeerAddress.peer(source));
        final byte[] plain = new byte[buffer.position()];
        buffer.get(0, plain);
        return plain;
    }

    @Test
    void shouldCarryDatagramsOfAllLengthsBetweenAllEndpoints() {
        for (final int length : new int[] {0, 1, 8, 28, 1_440, 12_480, 65_472}) {
            final byte[] plain = bytes(length);
            assertArrayEquals(plain, receive(serverReceiver, encrypt(clientSender, server, plain)));
            assertArrayEquals(plain, receive(clientSender, encrypt(serverReceiver, client, plain)));
            assertArrayEquals(plain, receive(clientReceiver, encrypt(serverSender, client, plain)));
            assertArrayEquals(plain, receive(serverSender, encrypt(clientReceiver, server, plain)));
        }
    }

    /** The client uses the JDK's provider. */
    @Test
    void shouldCarryDatagramsBetweenBothImplementations() {
        final ConnectionKeys atClient = new SharedSecret(new byte[] {4}, "server");
        final ConnectionKeys atServer = new SharedSecret(new byte[] {4}, "client");
        final KeyNumbers serverNumbers = serverKeys.accept(client, atServer);
        final KeyNumbers clientNumbers;
        System.setProperty(AesGcm.PROPERTY, "jdk");
        try {
            clientNumbers = clientKeys.accept(server, atClient);
            clientKeys.sendUnder(server, atClient, serverNumbers);
        } finally {
            System.clearProperty(AesGcm.PROPERTY);
        }
        serverKeys.sendUnder(client, atServer, clientNumbers);
        shouldCarryDatagramsOfAllLengthsBetweenAllEndpoints();
    }

    /** Decrypts with another library, along the chain of keys. */
    @Test
    void shouldMatchBouncyCastle() throws Exception {
        final int number = 1; // the first that the server has chosen
        byte[] key = new SharedSecret(SECRET, "").key(true, number);
        for (long index = 0; index < 4; index++) {
            for (int i = 0; i < 3; i++) {
                final byte[] plain = bytes(random.nextInt(3_000));
                final byte[] datagram = encrypt(clientSender, server, plain);
                final ByteBuffer header = ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN);
                assertEquals(number, header.getInt());
                assertEquals((index << 23) + i, header.getLong());
                assertEquals(plain.length + 28, datagram.length);
                final GCMModeCipher gcm = GCMBlockCipher.newInstance(AESEngine.newInstance());
                gcm.init(false, new AEADParameters(new KeyParameter(key), 128, Arrays.copyOf(datagram, 12)));
                final byte[] expected = new byte[plain.length];
                gcm.doFinal(expected, gcm.processBytes(datagram, 12, datagram.length - 12, expected, 0));
                assertArrayEquals(expected, plain);
            }
            nowNs += LIFE_NS;
            final HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
            hkdf.init(HKDFParameters.skipExtractParameters(key, "venation next datagram key".getBytes()));
            key = new byte[32];
            hkdf.generateBytes(key, 0, key.length);
        }
    }

    @Test
    void shouldDropADatagramIfAnyBitIsDifferent() {
        final byte[] datagram = encrypt(clientSender, server, bytes(40));
        for (int bit = 0; bit < Byte.SIZE * datagram.length; bit++) {
            final byte[] changed = datagram.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertNull(receive(serverReceiver, changed), "bit " + bit);
        }
        for (int length = 0; length < datagram.length; length++) {
            assertNull(receive(serverReceiver, Arrays.copyOf(datagram, length)), "length " + length);
        }
        assertNull(receive(serverReceiver, Arrays.copyOf(datagram, datagram.length + 1)));
        assertNotNull(receive(serverReceiver, datagram)); // none of them has used up its counter
    }

    @Test
    void shouldDropADatagramThatIsLongerThanTheBuffer() {
        assertNull(receive(serverReceiver, encrypt(clientSender, server, bytes(buffer.capacity() + 1))));
        assertNotNull(receive(serverReceiver, encrypt(clientSender, server, bytes(buffer.capacity()))));
    }

    @Test
    void shouldDropRepeatedReflectedAndMisdirectedDatagrams() {
        final byte[] datagram = encrypt(clientSender, server, bytes(40));
        for (final DatagramCipher cipher : new DatagramCipher[] {clientSender, clientReceiver, serverSender}) {
            assertNull(receive(cipher, datagram));
        }
        assertNotNull(receive(serverReceiver, datagram));
        assertNull(receive(serverReceiver, datagram));
    }

    /** The header is the only decoder that reads bytes from strangers. */
    @Test
    void shouldDropRandomDatagrams() {
        for (int i = 0; i < 100_000; i++) {
            final byte[] datagram = bytes(random.nextInt(80));
            if (datagram.length > 12) {
                datagram[0] = (byte) random.nextInt(4); // often the number of a key
                Arrays.fill(datagram, 1, 4 + random.nextInt(9), (byte) 0);
            }
            assertNull(receive(random.nextBoolean() ? serverReceiver : serverSender, datagram), "seed=" + SEED);
        }
    }

    /** The key before the current one is valid, so late datagrams arrive while the key changes. */
    @Test
    void shouldAcceptThePreviousKeyOfTheChain() {
        final byte[][] datagrams = new byte[4][];
        for (int i = 0; i < datagrams.length; i++) {
            datagrams[i] = encrypt(clientSender, server, bytes(40));
            nowNs += LIFE_NS;
        }
        assertNotNull(receive(serverReceiver, datagrams[1]));
        assertNotNull(receive(serverReceiver, datagrams[0]));
        assertNull(receive(serverReceiver, datagrams[0]));
        assertNotNull(receive(serverReceiver, datagrams[2]));
        assertNull(receive(serverReceiver, datagrams[0]));
        assertNull(receive(serverReceiver, datagrams[1]));
        assertNull(receive(serverReceiver, datagrams[2]));
        assertNotNull(receive(serverReceiver, datagrams[3]));
    }

    /** A firewall can drop all datagrams for hours although the TLS connection remains open. */
    @Test
    void shouldAcceptTheKeyAfterADayOfLostDatagrams() {
        for (int hour = 0; hour < 24; hour++) {
            encrypt(clientSender, server, bytes(40));
            nowNs += LIFE_NS;
        }
        final byte[] datagram = encrypt(clientSender, server, bytes(40));
        nowNs += LIFE_NS;
        assertNull(receive(serverReceiver, encrypt(clientSender, server, bytes(40))));
        assertNotNull(receive(serverReceiver, datagram));
        assertNull(receive(serverReceiver, datagram));
        assertNotNull(receive(serverReceiver, encrypt(clientSender, server, bytes(40))));
    }

    @Test
    void shouldTakeTheNextKeyAfterItsLastDatagram() {
        final SendKey key = new SendKey(7, new byte[32], Long.MAX_VALUE);
        final ByteBuffer datagram = DatagramCipher.newBuffer();
        for (int i = 1; i < 1 << 23; i++) {
            key.nextCounter(nowNs);
        }
        key.encrypt(buffer, 0, 0, 3, datagram, 0, nowNs);
        for (int i = 0; i < 3; i++) {
            assertEquals((1L << 23) - 1 + i, datagram.getLong(i * DatagramLayout.OVERHEAD + 4));
        }
        assertEquals((1L << 23) + 2, key.nextCounter(nowNs));
        final ReceiveKey receiver = new ReceiveKey(client, false, new byte[32]);
        assertEquals(1, receiver.decrypt(datagram, 0, 0, 3, buffer, 0), "a run ends with its key");
        assertEquals(2, receiver.decrypt(datagram, DatagramLayout.OVERHEAD, 0, 2, buffer, 0));
        assertEquals(0, receiver.decrypt(datagram, DatagramLayout.OVERHEAD, 0, 2, buffer, 0));
        assertEquals(0, receiver.decrypt(datagram, 0, 0, 1, buffer, 0));
    }

    @Test
    void shouldAcceptEachDatagramOfARunOnce() {
        final int stride = 40 + DatagramLayout.OVERHEAD;
        final ByteBuffer run = DatagramCipher.newBuffer();
        assertTrue(clientSender.encryptRun(buffer, 0, 40, 6, run, 0, server));
        assertEquals(1, serverReceiver.decryptRun(run, 3 * stride, stride, 1, buffer, 0));
        assertEquals(3, serverReceiver.decryptRun(run, 0, stride, 6, buffer, 0));
        assertEquals(0, serverReceiver.decryptRun(run, 3 * stride, stride, 3, buffer, 0));
        assertEquals(2, serverReceiver.decryptRun(run, 4 * stride, stride, 2, buffer, 0));
        for (int i = 0; i < 6; i++) {
            assertEquals(0, serverReceiver.decryptRun(run, i * stride, stride, 6 - i, buffer, 0));
        }
        assertEquals(7, refusals.get());
        assertThrows(
                IllegalArgumentException.class,
                () -> clientSender.encryptRun(buffer, 0, 40, 1, ByteBuffer.allocateDirect(stride), 0, server));
    }

    @Test
    void shouldReplaceKeysWithoutALoss() {
        final byte[] late = encrypt(clientSender, server, bytes(40));
        final ConnectionKeys atClient = new SharedSecret(new byte[] {4}, "server");
        final ConnectionKeys atServer = new SharedSecret(new byte[] {4}, "client");
        clientKeys.accept(server, new SharedSecret(new byte[] {5}, "server")); // this handshake fails
        final KeyNumbers clientNumbers = clientKeys.accept(server, atClient);
        final KeyNumbers serverNumbers = serverKeys.accept(client, atServer);
        assertNotNull(receive(clientReceiver, encrypt(serverSender, client, bytes(40))));
        clientKeys.sendUnder(server, atClient, serverNumbers);
        assertNotNull(receive(serverReceiver, encrypt(clientSender, server, bytes(40))));
        serverKeys.sendUnder(client, atServer, clientNumbers);
        assertNotNull(receive(clientReceiver, encrypt(serverSender, client, bytes(40))));
        assertNotNull(receive(serverReceiver, late));
        final byte[] old = encrypt(clientSender, server, bytes(40));
        SharedSecret.connect(clientKeys, server, serverKeys, client, new byte[] {6});
        SharedSecret.connect(clientKeys, server, serverKeys, client, new byte[] {7});
        assertNull(receive(serverReceiver, old));
    }

    @Test
    void shouldSendNothingToAPeerWithoutKeys() {
        final byte[] datagram = encrypt(clientSender, server, bytes(40));
        serverKeys.remove(client);
        assertNull(receive(serverReceiver, datagram));
        assertNull(serverSender.encrypt(ByteBuffer.allocateDirect(1), client));
        assertNull(serverKeys.peer(client.id()));
        assertThrows(IllegalStateException.class, () -> serverKeys.accept(client, new SharedSecret(SECRET, "client")));
        assertNull(serverSender.encrypt(ByteBuffer.allocateDirect(1), serverKeys.add(false)));
    }

    /** Both would use the same nonces twice. */
    @Test
    void shouldRefuseToUseKeysAgain() {
        final ConnectionKeys keys = new SharedSecret(SECRET, "server");
        assertThrows(IllegalStateException.class, () -> clientKeys.sendUnder(server, keys, new KeyNumbers(1, 2)));
        clientKeys.accept(server, keys);
        clientKeys.sendUnder(server, keys, new KeyNumbers(3, 4));
        assertThrows(IllegalStateException.class, () -> clientKeys.sendUnder(server, keys, new KeyNumbers(3, 4)));
        assertThrows(IllegalArgumentException.class, () -> new KeyNumbers(5, 5));
    }

    /** All later keys follow from the secret of a handshake. */
    @Test
    void shouldForgetTheSecretOfAHandshake() {
        final WeakReference<ConnectionKeys> secret = replaceKeys();
        for (int i = 0; i < 10 && secret.get() != null; i++) {
            System.gc();
        }
        assertNull(secret.get());
        assertNotNull(clientSender.encrypt(ByteBuffer.allocateDirect(1), server));
    }

    private WeakReference<ConnectionKeys> replaceKeys() {
        final ConnectionKeys keys = new SharedSecret(SECRET, "server");
        clientKeys.accept(server, keys);
        clientKeys.sendUnder(server, keys, new KeyNumbers(3, 4));
        return new WeakReference<>(keys);
    }

    @Test
    void shouldNotGiveAPeerToAnotherNode() {
        assertThrows(
                IllegalArgumentException.class, () -> clientKeys.accept(server, new SharedSecret(SECRET, "other")));
    }

    @Test
    void shouldTellThePeerOfADatagram() {
        final DatagramPeer other = serverKeys.add(false);
        final DatagramKeys otherKeys = new DatagramKeys();
        final DatagramPeer otherServer = otherKeys.add(true);
        SharedSecret.connect(otherKeys, otherServer, serverKeys, other, new byte[] {9});
        final DatagramCipher otherSender = cipher(otherKeys, true);
        line.add(encrypt(clientSender, server, bytes(9)));
        line.add(encrypt(otherSender, otherServer, bytes(9)));
        final InetSocketAddress first = serverReceiver.receive(buffer);
        assertSame(client, PeerAddress.peer(first));
        assertSame(other, PeerAddress.peer(serverReceiver.receive(buffer)));
        assertNull(PeerAddress.peer(SOURCE));
        assertTrue(first.equals(SOURCE));
    }

    /** Only the JDK's AES-GCM allocates. Without another library, the test compares with the JDK alone. */
    @Test
    void shouldAllocateNothingItself() throws Exception {
        final ByteBuffer plain = ByteBuffer.allocateDirect(1_440);
        final ByteBuffer[] sent = new ByteBuffer[1];
        final DatagramCipher receiver = new DatagramCipher(
                serverKeys,
                false,
                target -> {
                    target.clear().put(sent[0]);
                    return SOURCE;
                },
                () -> nowNs,
                refusals);
        final long ownBytes = allocatedBytes(() -> {
            sent[0] = clientSender.encrypt(plain, server);
            assertNotNull(receiver.receive(buffer));
        });
        if (AesGcm.library() != null) {
            assertEquals(0, ownBytes);
            return;
        }
        final Cipher gcm = Cipher.getInstance("AES/GCM/NoPadding");
        final SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
        final byte[] contents = new byte[plain.capacity()];
        final byte[] datagram = new byte[12 + contents.length + 16];
        final long jdkBytes = allocatedBytes(() -> {
            datagram[0]++;
            datagram[1] += (byte) (datagram[0] == 0 ? 1 : 0);
            try {
                gcm.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(128, datagram, 0, 12));
                gcm.doFinal(contents, 0, contents.length, datagram, 12);
                gcm.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(128, datagram, 0, 12));
                gcm.doFinal(datagram, 12, datagram.length - 12, contents, 0);
            } catch (final GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        });
        final int nonceBytes = 2 * 64; // the compiler removes these objects or not
        assertTrue(ownBytes <= jdkBytes + nonceBytes, "own=" + ownBytes + " jdk=" + jdkBytes);
    }

    /** Returns the bytes that a datagram allocates, the least of several rounds. */
    private static long allocatedBytes(final Runnable datagram) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 20; round++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 2_000; i++) {
                datagram.run();
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / 2_000);
        }
        return least;
    }
}
