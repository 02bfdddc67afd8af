package io.mainstay.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.setting.Setting;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.util.List;

class SettingValueFuzzTest {

    @Test
    void sizesRatiosPathsAndLists() throws Exception {
        List<Setting> settings =
                List.of(
                        Setting.number("size", "1", "bytes", 1, 1L << 40, "A size"),
                        Setting.of(Setting.Type.RATIO, "ratio", "0.5", "A ratio"),
                        Setting.of(Setting.Type.PATH, "path", "a", "A path"),
                        Setting.of(Setting.Type.LIST, "list", "a", "A list"));
        Fuzzer.ofText("16 MiB", "1_000k", "0.25", "./a/b", "a, https://u:p@b/")
                .run(
                        1_000,
                        input ->
                                settings.forEach(
                                        setting -> setting.validate(new String(input, UTF_8))));
    }
}
