package io.mainstay.kernel.peer;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The key and certificate with which a node authenticates, and the CAs by which it authenticates
/// its peers.
///
/// @param key the certificate's private elliptic-curve key
/// @param authority the CA that issued the certificate
/// @param others further CAs that are trusted during a CA rotation
public record PeerKeys(
        X509Certificate certificate,
        PrivateKey key,
        X509Certificate authority,
        List<X509Certificate> others) {

    public PeerKeys {
        others = List.copyOf(others);
    }

    /// Creates keys that trust a single CA.
    public PeerKeys(X509Certificate certificate, PrivateKey key, X509Certificate authority) {
        this(certificate, key, authority, List.of());
    }

    /// Returns a copy that trusts `otherCas` in addition to the issuing CA.
    public PeerKeys withOtherCas(List<X509Certificate> otherCas) {
        return new PeerKeys(certificate, key, authority, otherCas);
    }

    X509Certificate[] trustedCas() {
        List<X509Certificate> all = new ArrayList<>(List.of(authority));
        all.addAll(others);
        return all.toArray(X509Certificate[]::new);
    }

    private static final String FILE = "peer.pem";
    private static final int MAX_BYTES = 64 << 10;
    private static final int SAN_TYPE_URI = 6;
    private static final int PEM_LINE_LENGTH = 64;
    private static final Pattern PEM_BLOCK =
            Pattern.compile("-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");

    /// Returns the URI that identifies a node among the subject alternative names of its
    /// certificate.
    public static String nameOf(String cluster, int node) {
        return "mainstay:" + cluster + ":" + node;
    }

    /// Whether the certificate was issued to this node.
    static boolean isIssuedTo(X509Certificate certificate, String cluster, int node) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names != null && names.contains(List.of(SAN_TYPE_URI, nameOf(cluster, node)));
        } catch (GeneralSecurityException unreadable) {
            return false;
        }
    }

    /// Writes the keys to the data directory atomically.
    public void write(Disk disk) throws IOException {
        String tempFile = FILE + ".tmp";
        try (Disk.File file = disk.open(tempFile, true)) {
            file.truncate(0);
            StringBuilder text = new StringBuilder(pemBlock("PRIVATE KEY", key.getEncoded()));
            text.append(pemBlock("CERTIFICATE", certificate.getEncoded()));
            for (X509Certificate each : trustedCas()) {
                text.append(pemBlock("CERTIFICATE", each.getEncoded()));
            }
            file.write(StandardCharsets.US_ASCII.encode(text.toString()), 0);
            file.sync();
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot write this node's peer certificate", e);
        }
        disk.rename(tempFile, FILE);
        disk.syncDirectory("");
    }

    /// Deletes the stored keys of a node that no longer has peers.
    public static void delete(Disk disk) throws IOException {
        if (disk.exists(FILE)) {
            disk.delete(FILE);
        }
    }

    private static String pemBlock(String label, byte[] bytes) {
        return "-----BEGIN %s-----%n%s%n-----END %s-----%n"
                .formatted(
                        label,
                        Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'})
                                .encodeToString(bytes),
                        label);
    }

    /// Reads the stored keys. Returns null if there are none, because the node has always been
    /// standalone.
    ///
    /// @throws IOException with a user-facing message if the file is corrupt
    public static @Nullable PeerKeys read(Disk disk) throws IOException {
        if (!disk.exists(FILE)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (Disk.File file = disk.open(FILE, false)) {
            file.read(bytes, 0);
        }
        Matcher blocks = PEM_BLOCK.matcher(StandardCharsets.US_ASCII.decode(bytes.flip()));
        try {
            PrivateKey key =
                    KeyFactory.getInstance("EC")
                            .generatePrivate(new PKCS8EncodedKeySpec(nextPemBlock(blocks)));
            X509Certificate own = certificate(nextPemBlock(blocks));
            X509Certificate authority = certificate(nextPemBlock(blocks));
            List<X509Certificate> others = new ArrayList<>();
            while (blocks.find()) {
                others.add(certificate(Base64.getMimeDecoder().decode(blocks.group(2))));
            }
            return new PeerKeys(own, key, authority, others);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(disk.describe(FILE) + " is corrupt: " + e.getMessage(), e);
        }
    }

    private static byte[] nextPemBlock(Matcher blocks) {
        if (!blocks.find()) {
            throw new IllegalArgumentException("a key or a certificate is missing");
        }
        return Base64.getMimeDecoder().decode(blocks.group(2));
    }

    /// Parses a DER-encoded certificate.
    public static X509Certificate certificate(byte[] encoded) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(encoded));
    }
}
