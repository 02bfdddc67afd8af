package io.mainstay.it.access;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;

import io.mainstay.cli.CaTrustLoader;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.tools.TestTools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import javax.net.ssl.SSLContext;

/// OpenLDAP on loopback, with people and groups. It requires TLS, and takes a bind with an empty password for an anonymous one.
final class Slapd implements AutoCloseable {
    static final String PASSWORD = "directory password";

    private static final String BASE = "dc=example,dc=org";
    private static final String PEOPLE = "ou=people," + BASE;
    private static final String GROUPS = "ou=groups," + BASE;
    private static final String MANAGER = "cn=manager," + BASE;

    final int startTlsPort = ReservedPorts.reserve();
    final int tlsPort = ReservedPorts.reserve();
    private final TestCertificate certificate;
    private final Process process;
    private final LDAPConnection manager;

    /// @param certificate with an RSA key; GnuTLS cannot read the EC keys of the JDK
    Slapd(Path home, TestCertificate certificate) throws Exception {
        this.certificate = certificate;
        Path config = Files.createDirectories(home).resolve("slapd.conf");
        Files.writeString(
                config,
                """
                include /etc/ldap/schema/core.schema
                include /etc/ldap/schema/cosine.schema
                include /etc/ldap/schema/inetorgperson.schema
                moduleload /usr/lib/ldap/back_mdb.so
                TLSCertificateFile "%s"
                TLSCertificateKeyFile "%s"
                security tls=1
                allow bind_anon_dn
                database mdb
                dbnosync
                directory "%s"
                suffix "%s"
                rootdn "%s"
                rootpw "manager password"
                """
                        .formatted(
                                certificate.certificate(), certificate.key(), home, BASE, MANAGER));
        String urls = "ldap://127.0.0.1:%d ldaps://127.0.0.1:%d".formatted(startTlsPort, tlsPort);
        process =
                new ProcessBuilder(
                                TestTools.require("slapd"),
                                "-d",
                                "stats",
                                "-f",
                                config.toString(),
                                "-h",
                                urls)
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("slapd.log").toFile())
                        .start();
        try {
            SSLContext tls = CaTrustLoader.load("CA", certificate.certificate().toString());
            manager =
                    Conditions.awaitValue(
                            "slapd in " + home,
                            SecuredNode.DEADLINE,
                            () ->
                                    new LDAPConnection(
                                            tls.getSocketFactory(),
                                            "127.0.0.1",
                                            tlsPort,
                                            MANAGER,
                                            "manager password"));
            manager.add("dn: " + BASE, "objectClass: domain", "dc: example");
            manager.add("dn: " + PEOPLE, "objectClass: organizationalUnit", "ou: people");
            manager.add("dn: " + GROUPS, "objectClass: organizationalUnit", "ou: groups");
        } catch (Exception | AssertionError e) {
            process.destroyForcibly();
            throw e;
        }
    }

    Map<String, String> settings(String url) {
        return Map.of(
                "ldap.urls", url,
                "ldap.ca", certificate.certificate().toString(),
                "ldap.bind-dn", MANAGER,
                "ldap.bind-password", "manager password",
                "ldap.user-base", PEOPLE,
                "ldap.group-base", GROUPS);
    }

    /// The parentheses must be escaped in the filter for groups.
    private static String dnOf(String user) {
        return "cn=%s (staff),%s".formatted(user, PEOPLE);
    }

    void addUser(String name, String... groups) throws Exception {
        manager.add(
                "dn: " + dnOf(name),
                "objectClass: inetOrgPerson",
                "sn: " + name,
                "uid: " + name,
                "userPassword: " + PASSWORD);
        for (String group : groups) {
            addToGroup(name, group);
        }
    }

    void addToGroup(String name, String group) throws Exception {
        String dn = "cn=" + group + "," + GROUPS;
        if (manager.getEntry(dn) == null) {
            manager.add("dn: " + dn, "objectClass: groupOfNames", "member: " + MANAGER);
        }
        manager.modify(dn, new Modification(ModificationType.ADD, "member", dnOf(name)));
    }

    void removeFromGroup(String name, String group) throws Exception {
        manager.modify(
                "cn=" + group + "," + GROUPS,
                new Modification(ModificationType.DELETE, "member", dnOf(name)));
    }

    void removeGroup(String group) throws Exception {
        manager.delete("cn=" + group + "," + GROUPS);
    }

    void removeUser(String name) throws Exception {
        manager.delete(dnOf(name));
    }

    /// @param signal `STOP` or `CONT`
    void signal(String signal) throws Exception {
        new ProcessBuilder("kill", "-" + signal, "" + process.pid()).start().waitFor();
    }

    @Override
    public void close() {
        manager.close();
        process.destroyForcibly().onExit().join();
    }
}
