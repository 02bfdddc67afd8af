package io.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.TlsKeyFiles;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

class TlsFileValidatorTest {

    @TempDir static Path directory;

    private static Path certificate;
    private static Path key;

    @BeforeAll
    static void createKeyPair() throws Exception {
        Path store = directory.resolve("store.p12");
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-genkeypair",
                                "-alias",
                                "node",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=node",
                                "-storetype",
                                "PKCS12",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                "changeit")
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("keytool.log").toFile())
                        .start();
        assertThat(keytool.waitFor(60, TimeUnit.SECONDS)).isTrue();
        var keys = java.security.KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
        certificate =
                write("certificate.pem", "CERTIFICATE", keys.getCertificate("node").getEncoded());
        key =
                write(
                        "key.pem",
                        "PRIVATE KEY",
                        keys.getKey("node", "changeit".toCharArray()).getEncoded());
    }

    private static Path write(String name, String what, byte[] bytes) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                        .formatted(what, Base64.getMimeEncoder().encodeToString(bytes), what));
    }

    private static String problem(Path certificate, Path key) {
        return TlsFileValidator.findProblem(new TlsKeyFiles(certificate, key)).orElse("");
    }

    @Test
    void validPairIsAcceptedAndExpiryIsRead() throws Exception {
        assertThat(problem(certificate, key)).isEmpty();
        var keys =
                java.security.KeyStore.getInstance(
                        directory.resolve("store.p12").toFile(), "changeit".toCharArray());
        var own = (java.security.cert.X509Certificate) keys.getCertificate("node");
        assertThat(TlsFileValidator.certificateExpiry(new TlsKeyFiles(certificate, key)))
                .contains(own.getNotAfter().toInstant());
        assertThat(TlsFileValidator.certificateExpiry(new TlsKeyFiles(key, key))).isEmpty();
    }

    @Test
    void unreadableFileIsReportedWithItsSetting() {
        Path missing = directory.resolve("missing.pem");
        assertThat(problem(missing, key))
                .isEqualTo("tls.certificate: the file " + missing + " does not exist");
        assertThat(problem(certificate, missing))
                .isEqualTo("tls.key: the file " + missing + " does not exist");
        assertThat(problem(directory, key)).endsWith("is a directory");
    }

    @Test
    void swappedFilesAreDetected() {
        assertThat(problem(key, certificate))
                .startsWith("tls.certificate: the file " + key)
                .endsWith("contains no PEM certificate");
        assertThat(problem(certificate, certificate))
                .startsWith("tls.key: the file " + certificate)
                .endsWith("contains no PEM private key");
    }

    @Test
    void keyInAnotherFormatGetsAConversionHint() throws Exception {
        Path old = write("old.pem", "OPENSSH PRIVATE KEY", new byte[9]);
        assertThat(problem(certificate, old)).contains("openssl pkcs8 -topk8 -nocrypt");
        Path encrypted = write("encrypted.pem", "ENCRYPTED PRIVATE KEY", new byte[9]);
        assertThat(problem(certificate, encrypted)).contains("openssl pkcs8 -topk8 -nocrypt");
    }

    @Test
    void malformedTraditionalKeyIsReported() throws Exception {
        for (int length : new int[] {0, 9}) {
            assertThat(problem(certificate, write("bad.pem", "EC PRIVATE KEY", new byte[length])))
                    .contains("contains no key for the certificate's algorithm EC");
        }
    }

    @Test
    void mismatchedKeyIsDetected() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair other = generator.generateKeyPair();
        Path foreign = write("foreign.pem", "PRIVATE KEY", other.getPrivate().getEncoded());
        assertThat(problem(certificate, foreign)).contains("is not the key of the certificate");
        // A key of the default size takes many seconds to generate.
        KeyPairGenerator small = KeyPairGenerator.getInstance("RSA");
        small.initialize(1_024);
        Path rsa =
                write("rsa.pem", "PRIVATE KEY", small.generateKeyPair().getPrivate().getEncoded());
        assertThat(problem(certificate, rsa))
                .contains("contains no key for the certificate's algorithm EC");
    }
}
