package io.mainstay.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A self-signed certificate for 127.0.0.1 and localhost, created with the JDK's `keytool`.
///
/// @param certificate PEM file
/// @param key PEM file, PKCS #8
/// @param keyStore PKCS #12 with both
/// @param trustStore PKCS #12 with the certificate, for Java clients
public record TestCertificate(Path certificate, Path key, Path keyStore, Path trustStore) {

    /// The password of the key store and the trust store.
    public static final String PASSWORD = "changeit";

    /// Starts `keytool` quickly. The password is public, so stretching it is pointless.
    private static final List<String> QUICK_FLAGS =
            List.of(
                    "-J-XX:TieredStopAtLevel=1",
                    "-J-XX:+UseSerialGC",
                    "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                    "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                    "-J-Dkeystore.pkcs12.macIterationCount=1");

    /// @param directory the directory for the files
    /// @param algorithm `RSA` or `EC`
    public static TestCertificate create(Path directory, String algorithm)
            throws IOException, InterruptedException, GeneralSecurityException {
        return create(directory, algorithm, "CN=node");
    }

    /// @param subject for example `CN=orders,O=Shop`
    /// @param names the host names to certify; localhost if there are none
    public static TestCertificate create(
            Path directory, String algorithm, String subject, String... names)
            throws IOException, InterruptedException, GeneralSecurityException {
        Files.createDirectories(directory);
        Path store = directory.resolve("key.p12");
        keytool(
                "-genkeypair",
                "-alias",
                "node",
                "-keyalg",
                algorithm,
                "-keysize",
                algorithm.equals("RSA") ? "2048" : "256",
                "-dname",
                subject,
                "-validity",
                "2",
                "-ext",
                names.length == 0
                        ? "SAN=ip:127.0.0.1,dns:localhost"
                        : "SAN=dns:" + String.join(",dns:", names),
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        Path certificate = directory.resolve("certificate.pem");
        Path key = directory.resolve("key.pem");
        Files.writeString(
                certificate, pem("CERTIFICATE", keys.getCertificate("node").getEncoded()));
        Files.writeString(
                key, pem("PRIVATE KEY", keys.getKey("node", PASSWORD.toCharArray()).getEncoded()));
        Path trusted = directory.resolve("trust.p12");
        KeyStore trust = KeyStore.getInstance("PKCS12");
        trust.load(null, null);
        trust.setCertificateEntry("node", keys.getCertificate("node"));
        try (OutputStream out = Files.newOutputStream(trusted)) {
            trust.store(out, PASSWORD.toCharArray());
        }
        return new TestCertificate(certificate, key, store, trusted);
    }

    private static String pem(String label, byte[] bytes) {
        return "-----BEGIN "
                + label
                + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes)
                + "\n-----END "
                + label
                + "-----\n";
    }

    private static void keytool(String... arguments) throws IOException, InterruptedException {
        List<String> command = new java.util.ArrayList<>(List.of(arguments));
        command.addAll(QUICK_FLAGS);
        command.addFirst(JavaProcess.sameJava().resolveSibling("keytool").toString());
        Path log = Files.createTempFile("keytool", ".log");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException("keytool failed: " + Files.readString(log));
            }
        } finally {
            Files.delete(log);
        }
    }
}
