package io.mainstay.head.nacos.config;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.util.Random;
import java.util.stream.Collectors;

class ConfigParsersFuzzTest {
    @Test
    void listeningConfigs() throws InterruptedException {
        Fuzzer.ofText("a\2G\2\1b\2G\2md5\2tenant\1", "a%02G%02%01")
                .rejectingWith(NacosException.class)
                .run(5_000, input -> ListenedConfig.parsePoll(new String(input, UTF_8)));
    }

    @Test
    void wildcardsMatchLikeARegularExpression() {
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            String pattern = word(random, "ab*");
            String text = word(random, "ab");
            assertThat(ConfigFilter.matcher(pattern, true).test(text))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(text.matches(pattern.replace("*", ".*")));
        }
    }

    private static String word(Random random, String letters) {
        return random.ints(random.nextInt(1, 7), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
