package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.planner.ServerSettingsCollector.ServerSetting;
import io.mainstay.topics.api.TopicDefaults;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.rules.TopicSettingParser;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Moves a broker's defaults for its topics to `kafka.topic-defaults`.
final class KafkaTopicDefaultsMapper {
    /// @param unitMs the factor of a duration that is not in milliseconds
    private record BrokerKey(String name, TopicSetting setting, long unitMs) {
        BrokerKey(String name, TopicSetting setting) {
            this(name, setting, 1);
        }
    }

    /// Of two keys for the same setting, the later one takes precedence.
    private static final List<BrokerKey> KEYS =
            List.of(
                    new BrokerKey("logretentionhours", TopicSetting.RETENTION_MS, 3_600_000),
                    new BrokerKey("logretentionminutes", TopicSetting.RETENTION_MS, 60_000),
                    new BrokerKey("logretentionms", TopicSetting.RETENTION_MS),
                    new BrokerKey("logretentionbytes", TopicSetting.RETENTION_BYTES),
                    new BrokerKey("logcleanuppolicy", TopicSetting.CLEANUP_POLICY),
                    new BrokerKey("logcleanerdeleteretentionms", TopicSetting.DELETE_RETENTION_MS),
                    new BrokerKey(
                            "logcleanermincompactionlagms", TopicSetting.MIN_COMPACTION_LAG_MS),
                    new BrokerKey(
                            "logcleanermaxcompactionlagms", TopicSetting.MAX_COMPACTION_LAG_MS),
                    new BrokerKey(
                            "logcleanermincleanableratio", TopicSetting.MIN_CLEANABLE_DIRTY_RATIO),
                    new BrokerKey("logmessagetimestamptype", TopicSetting.MESSAGE_TIMESTAMP_TYPE),
                    new BrokerKey(
                            "logmessagetimestampaftermaxms",
                            TopicSetting.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
                    new BrokerKey(
                            "logmessagetimestampbeforemaxms",
                            TopicSetting.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
                    new BrokerKey("messagemaxbytes", TopicSetting.MAX_MESSAGE_BYTES),
                    new BrokerKey("compressiontype", TopicSetting.COMPRESSION_TYPE));

    private KafkaTopicDefaultsMapper() {}

    /// @param take removes and returns a setting of the broker by its normalized name
    static void map(
            PlanDraft draft, String source, Function<String, @Nullable ServerSetting> take) {
        Map<String, String> defaults = new TreeMap<>();
        for (BrokerKey key : KEYS) {
            if (!(take.apply(key.name()) instanceof ServerSetting given)) {
                continue;
            }
            String value =
                    TopicSettingParser.canonical(
                            key.setting(), inTopicUnit(key, given.value().strip()));
            if (value == null) {
                draft.notMovedRisk(given.source(), given.name());
                continue;
            }
            defaults.put(key.setting().key(), value);
            defaults.remove(key.setting().key(), key.setting().defaultValue());
            draft.moved(
                    given.source(), given.name() + " as the topic default " + key.setting().key());
        }
        String text =
                defaults.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining(","));
        // A broker without any default also contradicts one that has some.
        if (draft.claim(TopicDefaults.SETTING.key(), text, source) && !text.isEmpty()) {
            draft.settings.put(TopicDefaults.SETTING.key(), text);
        }
    }

    /// For Kafka, every negative retention means no limit.
    private static String inTopicUnit(BrokerKey key, String value) {
        if (key.setting() != TopicSetting.RETENTION_MS) {
            return value;
        }
        if (value.matches("-0*[1-9]\\d*")) {
            return "-1";
        }
        if (key.unitMs() == 1) {
            return value;
        }
        return value.matches("\\d{1,10}")
                ? Long.toString(Long.parseLong(value) * key.unitMs())
                : "";
    }
}
