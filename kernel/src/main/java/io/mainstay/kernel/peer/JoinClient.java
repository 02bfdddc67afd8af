package io.mainstay.kernel.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// Sends a single request from a node that has no certificate yet. It authenticates the cluster by
/// the CA fingerprint from the join token.
public final class JoinClient {

    /// The max request size, including the frame header.
    static final int MAX_REQUEST_BYTES = 16 << 10;

    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private static final int MAX_ATTEMPTS = 4;

    private JoinClient() {}

    /// Returns the SHA-256 fingerprint that identifies a CA.
    public static byte[] fingerprint(X509Certificate ca) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-256").digest(ca.getEncoded());
    }

    /// Sends a request to a node of the cluster and blocks for the response.
    ///
    /// @param fingerprint the fingerprint of the cluster CA
    /// @param request at most about 15 KiB, for the [CallKind#CLUSTER] handler of the remote [join
    ///     lane][TcpPeerLink#joinCalls]
    /// @param timeout applies to connecting and to each response
    /// @throws PeerCallException if the node rejects the request
    /// @throws IOException if the node is unreachable or belongs to another cluster
    public static ByteBuffer call(
            InetSocketAddress address, byte[] fingerprint, ByteBuffer request, Duration timeout)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return callOnce(
                        address,
                        new FingerprintTrustManager(fingerprint),
                        request.duplicate(),
                        timeout);
            } catch (IOException e) {
                if (!isPrematureClose(e)) {
                    throw e;
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw new IOException("the node closed the connection before responding", e);
                }
            }
        }
    }

    /// Whether the connection was closed early. A busy machine may exceed the remote handshake
    /// timeout; a retry is faster, since the classes are loaded by then.
    private static boolean isPrematureClose(IOException failure) {
        return failure instanceof EOFException
                || failure.getCause() instanceof EOFException
                || failure instanceof SocketException && !(failure instanceof ConnectException);
    }

    /// The response of a node that has not been authenticated.
    ///
    /// @param fingerprint identifies the CA that issued the node's certificate
    public record UnverifiedResponse(byte[] fingerprint, ByteBuffer response) {}

    /// Sends a request without authenticating the remote node. The response itself must prove that
    /// it is authentic and, through the fingerprint, that it belongs to this connection.
    ///
    /// @throws IOException if the address is unreachable
    public static UnverifiedResponse callUnverified(
            InetSocketAddress address, ByteBuffer request, Duration timeout) throws IOException {
        FingerprintTrustManager trustAny = new FingerprintTrustManager(null);
        ByteBuffer response = callOnce(address, trustAny, request, timeout);
        return new UnverifiedResponse(trustAny.presentedFingerprint, response);
    }

    private static ByteBuffer callOnce(
            InetSocketAddress address,
            FingerprintTrustManager trustManager,
            ByteBuffer request,
            Duration timeout)
            throws IOException {
        int millis = (int) timeout.toMillis();
        try (Socket plain = new Socket()) {
            plain.connect(
                    new InetSocketAddress(address.getHostString(), address.getPort()), millis);
            plain.setSoTimeout(millis);
            try (SSLSocket socket =
                    (SSLSocket)
                            context(trustManager)
                                    .getSocketFactory()
                                    .createSocket(
                                            plain,
                                            address.getHostString(),
                                            address.getPort(),
                                            true)) {
                socket.startHandshake();
                return call(
                        new DataInputStream(socket.getInputStream()),
                        new DataOutputStream(socket.getOutputStream()),
                        request);
            }
        }
    }

    private static ByteBuffer call(DataInputStream in, DataOutputStream out, ByteBuffer request)
            throws IOException {
        send(out, new PeerHello(PeerLane.JOIN, PeerHello.NO_NODE, PeerHello.NO_NODE, "").encode());
        ByteBuf helloResponse = Unpooled.wrappedBuffer(receive(in));
        String rejection = PeerHello.decodeRejection(helloResponse);
        if (rejection != null) {
            throw new PeerCallException(PeerCallException.Reason.REJECTED, rejection);
        }
        send(out, new CallFrame(1, (byte) CallKind.CLUSTER.number(), request).encode());
        CallFrame response = CallFrame.decode(receive(in));
        if (response.code() != CallFrame.RESPONSE) {
            throw new PeerCallException(
                    PeerCallException.Reason.REJECTED, response.rejectionReason());
        }
        return response.body();
    }

    private static void send(DataOutputStream out, ByteBuf frame) throws IOException {
        out.writeInt(frame.readableBytes());
        out.write(ByteBufUtil.getBytes(frame));
        out.flush();
    }

    private static ByteBuffer receive(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_RESPONSE_BYTES) {
            throw new IOException("invalid frame length: " + length + " bytes");
        }
        byte[] frame = in.readNBytes(length);
        if (frame.length < length) {
            throw new IOException("the connection was closed in the middle of a frame");
        }
        return ByteBuffer.wrap(frame);
    }

    private static SSLContext context(FingerprintTrustManager trustManager) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(null, new TrustManager[] {trustManager}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available", e);
        }
    }

    /// Trusts certificates issued by the CA with a given fingerprint.
    private static final class FingerprintTrustManager implements X509TrustManager {

        private final byte @Nullable [] fingerprint;
        private byte[] presentedFingerprint = new byte[0];

        /// @param fingerprint null to accept any CA
        FingerprintTrustManager(byte @Nullable [] fingerprint) {
            this.fingerprint = fingerprint;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            try {
                X509Certificate ca = chain[chain.length - 1];
                presentedFingerprint = JoinClient.fingerprint(ca);
                if (fingerprint != null
                        && !MessageDigest.isEqual(fingerprint, presentedFingerprint)) {
                    throw new CertificateException(
                            "the node belongs to another cluster than the join token");
                }
                chain[0].verify(ca.getPublicKey());
                chain[0].checkValidity();
            } catch (CertificateException e) {
                throw e;
            } catch (GeneralSecurityException e) {
                throw new CertificateException(e);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            throw new CertificateException("this trust manager does not accept clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
