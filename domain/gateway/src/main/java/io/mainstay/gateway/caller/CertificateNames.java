package io.mainstay.gateway.caller;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/// Extracts the owner's names from an X.509 certificate.
final class CertificateNames {

    private CertificateNames() {}

    /// Returns the subject in RFC 2253 format, its common name, and all subject alternative names
    /// that are strings.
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
            // Return the names that could be parsed.
        }
        return names;
    }
}
