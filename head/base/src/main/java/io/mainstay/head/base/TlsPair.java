package io.mainstay.head.base;

import io.mainstay.platform.OperatorFile;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CRL;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the two files of TLS hold, once they can be used and belong together. Otherwise a client would be the first to notice.
///
/// @param chain the first certificate is the server's own
/// @param key that of the first certificate
public record TlsPair(List<X509Certificate> chain, PrivateKey key) {

    /// No chain and no key is near it; a device or a log that was named by mistake is not read to its end.
    private static final int MAX_BYTES = 1 << 20;

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ([A-Z ]*)PRIVATE KEY-----([^-]+)-----END");

    public TlsPair {
        chain = List.copyOf(chain);
    }

    /// @param certificateKey what the configuration calls the first file, for sentences; `keyKey` the second
    public static TlsPair read(String certificateKey, String keyKey, TlsKeys files)
            throws Unusable {
        List<X509Certificate> chain = certificates(certificateKey, files.certificate());
        PublicKey certified = chain.getFirst().getPublicKey();
        PrivateKey key = key(keyKey, files.key(), certified.getAlgorithm());
        if (!belongTogether(certified, key)) {
            throw new Unusable(
                    keyKey,
                    files.key(),
                    "is not the key of the certificate " + files.certificate());
        }
        return new TlsPair(chain, key);
    }

    /// The certificates of a PEM file, at least one.
    ///
    /// @param key of the configuration
    public static List<X509Certificate> certificates(String key, Path file) throws Unusable {
        byte[] bytes = read(key, file);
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
        } catch (GeneralSecurityException broken) {
            throw new Unusable(key, file, "holds no PEM certificate", broken);
        }
        throw new Unusable(key, file, "holds no PEM certificate");
    }

    /// The lists of revoked certificates in a PEM file, at least one; each is signed by one of the authorities.
    ///
    /// @param key of the configuration
    public static List<X509CRL> revocations(
            String key, Path file, List<X509Certificate> authorities) throws Unusable {
        byte[] bytes = read(key, file);
        List<X509CRL> lists;
        try {
            lists =
                    CertificateFactory.getInstance("X.509")
                            .generateCRLs(new ByteArrayInputStream(bytes))
                            .stream()
                            .map((CRL one) -> (X509CRL) one)
                            .toList();
        } catch (GeneralSecurityException broken) {
            throw new Unusable(key, file, "holds no PEM list of revoked certificates", broken);
        }
        if (lists.isEmpty()) {
            throw new Unusable(key, file, "holds no PEM list of revoked certificates");
        }
        for (X509CRL list : lists) {
            if (authorities.stream().noneMatch(authority -> hasSigned(authority, list))) {
                throw new Unusable(
                        key,
                        file,
                        "holds a list of "
                                + list.getIssuerX500Principal()
                                + ", which is no authority here");
            }
        }
        return lists;
    }

    private static boolean hasSigned(X509Certificate authority, X509CRL list) {
        if (!authority.getSubjectX500Principal().equals(list.getIssuerX500Principal())) {
            return false;
        }
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException another) {
            // An earlier key of the same name, or somebody else.
            return false;
        }
    }

    private static PrivateKey key(String name, Path file, String algorithm) throws Unusable {
        String text = new String(read(name, file), StandardCharsets.ISO_8859_1);
        Matcher found = KEY.matcher(text);
        if (!found.find()) {
            throw new Unusable(name, file, "holds no PEM private key");
        }
        if (!found.group(1).isEmpty()) {
            throw new Unusable(
                    name,
                    file,
                    "holds a key in another form than plain PKCS #8: convert it with 'openssl pkcs8 -topk8 -nocrypt'");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(found.group(2));
            return KeyFactory.getInstance(algorithm)
                    .generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (IllegalArgumentException | GeneralSecurityException broken) {
            throw new Unusable(
                    name, file, "holds no key for the certificate's " + algorithm, broken);
        }
    }

    /// What one signs the other verifies.
    private static boolean belongTogether(PublicKey certified, PrivateKey key) {
        String algorithm =
                switch (certified.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> certified.getAlgorithm();
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(new byte[32]);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(new byte[32]);
            return signature.verify(signed);
        } catch (GeneralSecurityException differs) {
            // Keys of different sizes or curves say it so.
            return false;
        }
    }

    private static byte[] read(String key, Path file) throws Unusable {
        try {
            OperatorFile found = new OperatorFile(file);
            if (found.isDirectory()) {
                throw new Unusable(key, file, "is a directory");
            }
            return found.read(MAX_BYTES);
        } catch (NoSuchFileException missing) {
            throw new Unusable(key, file, "does not exist", missing);
        } catch (AccessDeniedException denied) {
            throw new Unusable(key, file, "may not be read by this user", denied);
        } catch (IOException e) {
            throw new Unusable(key, file, "cannot be read: " + e.getMessage(), e);
        }
    }

    /// Says which file cannot be used, and why.
    public static final class Unusable extends Exception {
        private static final long serialVersionUID = 1L;

        Unusable(String key, Path file, String why) {
            super(sentence(key, file, why));
        }

        Unusable(String key, Path file, String why, Throwable cause) {
            super(sentence(key, file, why), cause);
        }

        private static String sentence(String key, Path file, String why) {
            return key + ": the file " + file.toAbsolutePath() + " " + why;
        }
    }
}
