package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.peer.JoinClient;
import io.mainstay.kernel.peer.PeerKeys;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/// The CA that issues the certificates of a cluster's nodes. It is stored in the metadata raft
/// group `meta`, so each node has it and renews its own certificate.
public record ClusterCa(X509Certificate certificate, PrivateKey key) {

    /// The validity period of a node certificate.
    private static final Duration NODE_VALIDITY = Duration.ofDays(90);

    /// The remaining validity at which a node certificate is renewed.
    private static final Duration RENEW_BEFORE_EXPIRY = Duration.ofDays(30);

    /// The remaining validity of the CA certificate at which the CA is rotated.
    private static final Duration ROTATE_BEFORE_EXPIRY = Duration.ofDays(365);

    private static final String CURVE = "secp256r1";

    /// Creates a CA with a new key pair.
    ///
    /// @param cluster the cluster id
    public static ClusterCa create(String cluster, Instant now) throws GeneralSecurityException {
        KeyPair pair = generateKeyPair();
        return new ClusterCa(
                CertificateIssuer.issueCaCertificate(cluster, pair, now), pair.getPrivate());
    }

    private static KeyPair generateKeyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(CURVE));
        return generator.generateKeyPair();
    }

    /// Issues a new private key and certificate for a node.
    public PeerKeys issueKeys(String cluster, int node, Instant now)
            throws GeneralSecurityException {
        return issueKeys(cluster, node, now, now.plus(NODE_VALIDITY));
    }

    /// Like [#issueKeys], for a node whose clock may be wrong: the certificate is also valid whenever
    /// the old one is.
    PeerKeys extendKeys(String cluster, int node, Instant now, X509Certificate old)
            throws GeneralSecurityException {
        return issueKeys(
                cluster,
                node,
                Collections.min(List.of(now, old.getNotBefore().toInstant())),
                Collections.max(List.of(now.plus(NODE_VALIDITY), old.getNotAfter().toInstant())));
    }

    private PeerKeys issueKeys(String cluster, int node, Instant from, Instant to)
            throws GeneralSecurityException {
        KeyPair pair = generateKeyPair();
        return new PeerKeys(
                CertificateIssuer.issueNodeCertificate(
                        this,
                        pair.getPublic(),
                        PeerKeys.nameOf(cluster, node),
                        "node " + node,
                        from,
                        to),
                pair.getPrivate(),
                certificate);
    }

    /// Whether a certificate was issued while the clock was far ahead.
    static boolean isValidTooLong(PeerKeys keys, Instant now) {
        return keys.certificate()
                .getNotAfter()
                .toInstant()
                .isAfter(now.plus(NODE_VALIDITY).plus(RENEW_BEFORE_EXPIRY));
    }

    /// Whether a node should renew its keys.
    public static boolean needsRenewal(PeerKeys keys, Instant now) {
        return keys.certificate().getNotAfter().toInstant().isBefore(now.plus(RENEW_BEFORE_EXPIRY))
                || keys.certificate().getNotBefore().toInstant().isAfter(now);
    }

    /// Returns the fingerprint that a join token carries, by which a joining node authenticates the
    /// cluster.
    public byte[] fingerprint() throws GeneralSecurityException {
        return JoinClient.fingerprint(certificate);
    }

    /// Returns the hex fingerprint by which nodes identify a CA.
    static String fingerprintHex(X509Certificate ca) {
        try {
            return HexFormat.of().formatHex(JoinClient.fingerprint(ca));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Whether the CA is close enough to expiry to be rotated.
    static boolean needsRotation(X509Certificate ca, Instant now) {
        return ca.getNotAfter().toInstant().isBefore(now.plus(ROTATE_BEFORE_EXPIRY));
    }

    /// Encodes the certificate and the private key for storage in `meta`.
    public byte[] encode() throws GeneralSecurityException {
        ByteBuffer out =
                new FieldWriter(1_000)
                        .bytes(certificate.getEncoded())
                        .bytes(key.getEncoded())
                        .finish();
        byte[] bytes = new byte[out.remaining()];
        out.get(bytes);
        return bytes;
    }

    /// Decodes the output of [#encode].
    public static ClusterCa decode(byte[] encoded) throws GeneralSecurityException {
        FieldReader in = new FieldReader(ByteBuffer.wrap(encoded));
        X509Certificate certificate = PeerKeys.certificate(in.bytes());
        return new ClusterCa(
                certificate,
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(in.bytes())));
    }
}
