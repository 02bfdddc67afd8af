package io.mainstay.head.base;

import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A certificate chain and its private key, loaded from PEM files and checked to match. Without
/// this check, a client would be the first to notice a bad file.
///
/// @param chain the chain, starting with the server's own certificate
/// @param key the private key of the first certificate
public record TlsKeyMaterial(List<X509Certificate> chain, PrivateKey key) {

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ([A-Z ]*)PRIVATE KEY-----(.+?)-----END", Pattern.DOTALL);

    public TlsKeyMaterial {
        chain = List.copyOf(chain);
    }

    /// @param certificateSetting the configuration key of the certificate file, for error messages;
    ///     `keySetting` is that of the key file
    public static TlsKeyMaterial read(
            String certificateSetting, String keySetting, TlsKeyFiles files)
            throws InvalidFileException {
        List<X509Certificate> chain = readCertificates(certificateSetting, files.certificate());
        PublicKey publicKey = chain.getFirst().getPublicKey();
        PrivateKey key = key(keySetting, files.key(), publicKey);
        if (!isKeyPair(publicKey, key)) {
            throw new InvalidFileException(
                    keySetting,
                    files.key(),
                    "is not the key of the certificate " + files.certificate());
        }
        return new TlsKeyMaterial(chain, key);
    }

    /// Reads the certificates of a PEM file, which must contain at least one.
    ///
    /// @param key the configuration key, for error messages
    public static List<X509Certificate> readCertificates(String key, Path file)
            throws InvalidFileException {
        byte[] bytes = TlsFileReader.read(key, file);
        try {
            List<X509Certificate> chain =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(bytes))
                            .stream()
                            .map((Certificate one) -> (X509Certificate) one)
                            .toList();
            if (!chain.isEmpty()) {
                return chain;
            }
        } catch (GeneralSecurityException malformed) {
            throw new InvalidFileException(key, file, "contains no PEM certificate", malformed);
        }
        throw new InvalidFileException(key, file, "contains no PEM certificate");
    }

    private static PrivateKey key(String name, Path file, PublicKey publicKey)
            throws InvalidFileException {
        String text = new String(TlsFileReader.read(name, file), StandardCharsets.ISO_8859_1);
        Matcher found = KEY.matcher(text);
        if (!found.find()) {
            throw new InvalidFileException(name, file, "contains no PEM private key");
        }
        String label = found.group(1).strip();
        if (!List.of("", "RSA", "EC").contains(label) || found.group(2).contains("Proc-Type:")) {
            throw new InvalidFileException(
                    name,
                    file,
                    "contains a key that is encrypted, or is not PKCS #8, PKCS #1 or SEC 1: convert it with 'openssl pkcs8 -topk8 -nocrypt'");
        }
        String algorithm = publicKey.getAlgorithm();
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(found.group(2));
            return KeyFactory.getInstance(algorithm)
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(
                                    label.isEmpty() ? encoded : toPkcs8(encoded, publicKey)));
        } catch (IllegalArgumentException
                | IllegalStateException
                | IOException
                | GeneralSecurityException malformed) {
            throw new InvalidFileException(
                    name,
                    file,
                    "contains no key for the certificate's algorithm " + algorithm,
                    malformed);
        }
    }

    /// Wraps a PKCS #1 or SEC 1 key in PKCS #8, with the algorithm and curve of its public key.
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) throws IOException {
        if (key.length == 0) {
            throw new IOException("the key is empty");
        }
        return new PrivateKeyInfo(
                        SubjectPublicKeyInfo.getInstance(publicKey.getEncoded()).getAlgorithm(),
                        ASN1Sequence.getInstance(key))
                .getEncoded();
    }

    /// Returns the private key as PKCS #8 in PEM.
    public String keyAsPem() {
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(key.getEncoded())
                + "\n-----END PRIVATE KEY-----\n";
    }

    /// Checks that the keys match by signing with one and verifying with the other.
    private static boolean isKeyPair(PublicKey publicKey, PrivateKey key) {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> publicKey.getAlgorithm();
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(new byte[32]);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(new byte[32]);
            return signature.verify(signed);
        } catch (GeneralSecurityException mismatch) {
            // Keys of different sizes or curves fail with an exception.
            return false;
        }
    }

    /// Thrown for an unusable TLS file. The message names the file and the reason.
    public static final class InvalidFileException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidFileException(String key, Path file, String reason) {
            super(formatMessage(key, file, reason));
        }

        InvalidFileException(String key, Path file, String reason, Throwable cause) {
            super(formatMessage(key, file, reason), cause);
        }

        private static String formatMessage(String key, Path file, String reason) {
            return key + ": the file " + file.toAbsolutePath() + " " + reason;
        }
    }
}
