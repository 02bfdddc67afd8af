package io.mainstay.it.mqtt;

import io.mainstay.testkit.MosquittoServer;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// Shows that [MqttCases] expects what Mosquitto does.
class MosquittoReferenceTest extends MqttCases {
    @AutoClose private static MosquittoServer server;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        server = new MosquittoServer(home);
    }

    @Override
    int port() {
        return server.port();
    }
}
