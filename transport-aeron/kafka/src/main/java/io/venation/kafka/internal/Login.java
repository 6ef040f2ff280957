package io.venation.kafka.internal;

import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Takes the steps of SASL with the mechanism PLAIN. One thread: the one that reads a connection. */
final class Login {
    private static final String MECHANISM = "PLAIN";
    private static final String FAILURE = "the name or the password is wrong";

    /** Slows down the guessing of passwords. */
    private static final long FAILURE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Client client;
    private final Consumer<String> log;
    private short handshakeVersion = -1;

    Login(final Client client, final Consumer<String> log) {
        this.client = client;
        this.log = log;
    }

    Reply onHandshake(final SaslHandshakeRequestData request, final short version) {
        final SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(List.of(MECHANISM));
        if (!client.needsLogin() || handshakeVersion >= 0) {
            return Reply.last(_ -> response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
        }
        if (!MECHANISM.equals(request.mechanism())) {
            return Reply.last(_ -> response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()));
        }
        handshakeVersion = version;
        return _ -> response;
    }

    Reply onAuthenticate(final SaslAuthenticateRequestData request) {
        final SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
        if (!client.needsLogin() || handshakeVersion < 0) {
            return Reply.last(_ -> response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
        }
        return check(request.authBytes())
                ? _ -> response
                : Reply.last(_ -> response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(FAILURE));
    }

    /** After a handshake of version 0, the token has no header. */
    boolean expectsBareToken() {
        return handshakeVersion == 0 && client.needsLogin();
    }

    /** Throws if the login fails, because this version has no reply for that. */
    void onBareToken(final ByteBuffer token) throws EOFException {
        if (!check(Utils.toArray(token))) {
            throw new EOFException(FAILURE);
        }
    }

    private boolean check(final byte[] token) {
        final boolean isValid = client.logIn(token);
        if (!isValid) {
            log.accept(FAILURE);
            LockSupport.parkNanos(FAILURE_PAUSE_NS);
        }
        return isValid;
    }
}
