package io.mainstay.it.configuration;

import static io.mainstay.it.configuration.DocumentPublisher.JSON;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;

/// Lets Spring Cloud Config Server encrypt values, and compares what it and a node serve for them.
@LongTest
class ConfigServerCipherTest {
    @TempDir Path directory;

    @Test
    void symmetricKey() throws Exception {
        compare("a secret key");
    }

    @Test
    void rsaKey() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2_048);
        byte[] pkcs1 =
                PrivateKeyInfo.getInstance(generator.generateKeyPair().getPrivate().getEncoded())
                        .getPrivateKey()
                        .getOctets();
        compare(
                "-----BEGIN RSA PRIVATE KEY-----\n"
                        + Base64.getEncoder().encodeToString(pkcs1)
                        + "\n-----END RSA PRIVATE KEY-----");
    }

    private void compare(String key) throws Exception {
        int theirPort = ReservedPorts.reserve();
        Path files = Files.createDirectories(directory.resolve("files"));
        Path keyFile = Files.writeString(directory.resolve("key"), "\uFEFF" + key + "\r\n");
        try (ConfiguredPrograms programs = new ConfiguredPrograms(directory);
                EmbeddedNode node =
                        EmbeddedNode.start(
                                directory.resolve("node"),
                                "spring-config.enabled=true",
                                "spring-config.port=0",
                                "spring-config.decrypt-for-anonymous=true",
                                "spring-config.decrypt-key-file=" + keyFile)) {
            programs.launch(
                            ExamplePaths.configPeer(),
                            "io.mainstay.peer.config.ConfigServerPeer",
                            "--server.address=127.0.0.1",
                            "--server.port=" + theirPort,
                            "--spring.profiles.active=native",
                            "--encrypt.key=" + key,
                            "--spring.cloud.config.server.native.search-locations=file:"
                                    + files
                                    + "/")
                    .awaitReady();
            String theirs = "http://127.0.0.1:" + theirPort;
            String encrypted = TestHttp.call("POST", theirs + "/encrypt", "open sesame").body();
            String content =
                    "password={cipher}%s\nnamed={cipher}{key:prod}%1$s\nbroken={cipher}abc\nplain=${password}\n"
                            .formatted(encrypted);
            Files.writeString(files.resolve("shop.properties"), content);
            new DocumentPublisher(node).publish("shop.properties", content);
            String ours = node.addresses().get("spring-config");
            assertThat(
                            JSON.readTree(TestHttp.get(ours + "/shop/default").body())
                                    .at("/propertySources/0/source")
                                    .toString())
                    .contains("open sesame", "invalid.broken")
                    .isEqualTo(
                            JSON.readTree(TestHttp.get(theirs + "/shop/default").body())
                                    .at("/propertySources/0/source")
                                    .toString());
            assertThat(TestHttp.get(ours + "/shop-default.json").body())
                    .isEqualTo(TestHttp.get(theirs + "/shop-default.json").body());
        }
    }
}
