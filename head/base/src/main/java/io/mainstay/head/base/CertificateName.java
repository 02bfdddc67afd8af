package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.Map;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/// The part of a client certificate that names its user, as RabbitMQ's `ssl_cert_login_from`.
public enum CertificateName {
    /// The whole subject in RFC 4514 format, such as `CN=orders,O=Shop`.
    DISTINGUISHED_NAME,
    /// The common name in the subject, as in `orders`.
    COMMON_NAME;

    /// RabbitMQ's names for the attributes that RFC 4514 does not name.
    private static final Map<String, String> RABBIT_ATTRIBUTE_NAMES =
            Map.of(
                    "2.5.4.4", "SN",
                    "2.5.4.5", "SERIALNUMBER",
                    "2.5.4.12", "TITLE",
                    "2.5.4.42", "GIVENNAME",
                    "2.5.4.43", "INITIALS",
                    "2.5.4.44", "GENERATIONQUALIFIER",
                    "2.5.4.65", "PSEUDONYM",
                    "1.2.840.113549.1.9.1", "EMAILADDRESS");

    /// @param setting `common-name` or `distinguished-name`
    public static CertificateName parse(String setting) {
        return setting.equals("common-name") ? COMMON_NAME : DISTINGUISHED_NAME;
    }

    /// Returns the subject of the certificate that TLS has verified, or `null` if the client
    /// presented none.
    public static @Nullable X500Principal subject(SSLSession session) {
        try {
            return ((X509Certificate) session.getPeerCertificates()[0]).getSubjectX500Principal();
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    /// Returns `null` if the subject lacks this part.
    public @Nullable String of(X500Principal subject) {
        return switch (this) {
            case DISTINGUISHED_NAME -> {
                String name = subject.getName(X500Principal.RFC2253, RABBIT_ATTRIBUTE_NAMES);
                yield name.isEmpty() ? null : name;
            }
            case COMMON_NAME -> commonName(subject.getName());
        };
    }

    private static @Nullable String commonName(String subject) {
        try {
            for (Rdn part : new LdapName(subject).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return String.valueOf(part.getValue());
                }
            }
            return null;
        } catch (InvalidNameException e) {
            return null;
        }
    }
}
