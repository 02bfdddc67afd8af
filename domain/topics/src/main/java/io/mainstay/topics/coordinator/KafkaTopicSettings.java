package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.TopicSetting;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;

/// Checks a topic's settings against the definitions of Kafka's broker.
public final class KafkaTopicSettings {

    private KafkaTopicSettings() {}

    /// Whether any Kafka broker accepts the value, also one without remote storage.
    public static boolean isValid(TopicSetting setting, String value) {
        ConfigDef.ConfigKey kafka = LogConfig.configKeys().get(setting.key());
        if (kafka == null
                || (setting == TopicSetting.REMOTE_STORAGE_ENABLE && Boolean.parseBoolean(value))) {
            return false;
        }
        try {
            Object parsed = ConfigDef.parseType(setting.key(), value, kafka.type);
            if (kafka.validator != null) {
                kafka.validator.ensureValid(setting.key(), parsed);
            }
            return true;
        } catch (ConfigException rejected) {
            return false;
        }
    }
}
