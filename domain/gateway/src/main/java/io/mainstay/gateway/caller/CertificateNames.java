package io.mainstay.gateway.caller;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/// What a certificate calls its owner.
final class CertificateNames {

    private CertificateNames() {}

    /// The subject as RFC 2253 writes it, its common name, and further names that are text.
    static List<String> of(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        List<String> names = new ArrayList<>(List.of(subject));
        try {
            for (Rdn part : new LdapName(subject).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    names.add(String.valueOf(part.getValue()));
                }
            }
            Collection<List<?>> alternativeNames = certificate.getSubjectAlternativeNames();
            if (alternativeNames != null) {
                alternativeNames.stream()
                        .map(other -> other.get(1))
                        .filter(String.class::isInstance)
                        .forEach(other -> names.add((String) other));
            }
        } catch (InvalidNameException | CertificateParsingException unparsable) {
            // It has the names that could be read.
        }
        return names;
    }
}
