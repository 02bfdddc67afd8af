package io.mainstay.topics.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.topics.api.TopicSetting;

import org.junit.jupiter.api.Test;

class TopicSettingFuzzTest {

    @Test
    void values() throws Exception {
        Fuzzer.ofText("compact,delete", "0:1,1:2", "0.5", "604800000")
                .allocating(16 << 20)
                .run(
                        300,
                        input -> {
                            for (TopicSetting setting : TopicSetting.values()) {
                                TopicSettingParser.canonical(setting, new String(input, UTF_8));
                            }
                        });
    }
}
