package io.mainstay.it.jms;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Proves that the shared cases describe ActiveMQ.
@LongTest
class ActiveMqReferenceTest extends ActiveMqClientCases {

    @AutoClose private static EmbeddedActiveMq broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new EmbeddedActiveMq(directory);
    }

    @Override
    String url() {
        return broker.url();
    }
}
