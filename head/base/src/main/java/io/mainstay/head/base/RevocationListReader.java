package io.mainstay.head.base;

import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

/// Loads certificate revocation lists and verifies their signatures.
public final class RevocationListReader {

    private RevocationListReader() {}

    /// Reads the certificate revocation lists (CRLs) of a PEM file, which must contain at least
    /// one. Each must be signed by one of the CAs.
    ///
    /// @param key the configuration key, for error messages
    public static List<X509CRL> read(String key, Path file, List<X509Certificate> trustedCas)
            throws InvalidFileException {
        byte[] bytes = TlsFileReader.read(key, file);
        List<X509CRL> crls;
        try {
            crls =
                    CertificateFactory.getInstance("X.509")
                            .generateCRLs(new ByteArrayInputStream(bytes))
                            .stream()
                            .map((CRL one) -> (X509CRL) one)
                            .toList();
        } catch (GeneralSecurityException malformed) {
            throw new InvalidFileException(
                    key, file, "contains no PEM certificate revocation list", malformed);
        }
        if (crls.isEmpty()) {
            throw new InvalidFileException(
                    key, file, "contains no PEM certificate revocation list");
        }
        for (X509CRL crl : crls) {
            if (trustedCas.stream().noneMatch(ca -> hasSigned(ca, crl))) {
                throw new InvalidFileException(
                        key,
                        file,
                        "contains a revocation list from "
                                + crl.getIssuerX500Principal()
                                + ", which is not a trusted CA");
            }
        }
        return crls;
    }

    private static boolean hasSigned(X509Certificate ca, X509CRL crl) {
        if (!ca.getSubjectX500Principal().equals(crl.getIssuerX500Principal())) {
            return false;
        }
        try {
            crl.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException invalidSignature) {
            // Signed with an older key of the same CA, or by another issuer with the same name.
            return false;
        }
    }
}
