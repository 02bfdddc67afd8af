package io.mainstay.topics.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Compares the topic settings with the definitions in Kafka's own library.
class TopicRulesTest {

    private static final List<String> SPELLINGS =
            List.of(
                    "",
                    " ",
                    "x",
                    "-131073",
                    "-131072",
                    "-3",
                    "-2",
                    "-1",
                    "0",
                    "1",
                    " 3 ",
                    "+4",
                    "09",
                    "10",
                    "17",
                    "18",
                    "22",
                    "23",
                    "1048576",
                    "2147483639",
                    "2147483647",
                    "2147483648",
                    "9223372036854775807",
                    "9223372036854775808",
                    "0.5",
                    ".25",
                    "1e-2",
                    "1.5",
                    "TRUE",
                    " false",
                    "delete",
                    "Delete",
                    " compact , delete ",
                    "delete,delete",
                    "delete,",
                    "gzip ",
                    "GZIP",
                    "producer",
                    "LogAppendTime",
                    "createtime",
                    "*",
                    "0:1, 1:2",
                    "0:1,*");

    private static @Nullable String byKafka(TopicSetting setting, String value) {
        ConfigKey key = Objects.requireNonNull(LogConfig.configKeys().get(setting.key()));
        try {
            Object parsed =
                    new ConfigDef().define(key).parse(Map.of(key.name, value)).get(key.name);
            return ConfigDef.convertToString(parsed, key.type);
        } catch (ConfigException e) {
            return null;
        }
    }

    @Test
    void keysTypesAndDefaultsAreKafkas() {
        assertThat(kafkaSettings().stream().map(TopicSetting::key))
                .containsExactlyInAnyOrderElementsOf(LogConfig.nonInternalConfigNames());
        for (TopicSetting setting : kafkaSettings()) {
            ConfigKey key = Objects.requireNonNull(LogConfig.configKeys().get(setting.key()));
            assertThat(setting.defaultValue())
                    .as(key.name)
                    .isEqualTo(ConfigDef.convertToString(key.defaultValue, key.type));
            assertThat(key.type)
                    .as(key.name)
                    .isEqualTo(
                            switch (setting.kind()) {
                                case INT -> ConfigDef.Type.INT;
                                case LONG -> ConfigDef.Type.LONG;
                                case FRACTION -> ConfigDef.Type.DOUBLE;
                                case SWITCH -> ConfigDef.Type.BOOLEAN;
                                case CHOICE -> ConfigDef.Type.STRING;
                                case LIST, REPLICAS -> ConfigDef.Type.LIST;
                            });
        }
    }

    @Test
    void everySpellingThatKafkaAcceptsMeansTheSame() {
        Set<String> lenient = new TreeSet<>();
        for (TopicSetting setting : kafkaSettings()) {
            for (String value : SPELLINGS) {
                String expected = byKafka(setting, value);
                String actual = TopicSettingParser.canonical(setting, value);
                if (expected != null) {
                    assertThat(actual).as("%s='%s'", setting.key(), value).isEqualTo(expected);
                } else if (actual != null) {
                    lenient.add(setting.key());
                }
            }
        }
        // Stored topics may have values for these that Kafka rejects.
        assertThat(lenient)
                .containsExactly(
                        "delete.retention.ms",
                        "max.compaction.lag.ms",
                        "max.message.bytes",
                        "message.timestamp.after.max.ms",
                        "message.timestamp.before.max.ms",
                        "min.compaction.lag.ms",
                        "segment.bytes",
                        "segment.ms");
    }

    private static String rejection(Map<String, String> settings) {
        Result.Rejected<TopicView> rejected =
                TopicRules.validate(new Create("t", 1, settings), null);
        return rejected == null ? "" : rejected.message();
    }

    @Test
    void settingThatCannotTakeEffectIsRejectedByName() {
        assertThat(rejection(Map.of("remote.storage.enable", "False"))).isEmpty();

        assertThat(rejection(Map.of("max.decompressed.message.bytes", "100000000")))
                .contains("max.decompressed.message.bytes");
        assertThat(rejection(Map.of("min.compaction.lag.ms", "9", "max.compaction.lag.ms", "8")))
                .contains("min.compaction.lag.ms");
        assertThat(rejection(Map.of("compression.zstd.level", "5"))).isEmpty();
    }

    private static List<TopicSetting> kafkaSettings() {
        return Arrays.stream(TopicSetting.values())
                .filter(setting -> !setting.isExtension())
                .toList();
    }
}
