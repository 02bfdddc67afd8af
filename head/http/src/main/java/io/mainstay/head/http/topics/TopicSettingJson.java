package io.mainstay.head.http.topics;

import io.mainstay.topics.api.TopicSetting;

import java.util.Arrays;
import java.util.List;

/// The description of a topic setting.
record TopicSettingJson(
        String name, String defaultValue, List<String> choices, String description) {

    static List<TopicSettingJson> all() {
        return Arrays.stream(TopicSetting.values())
                .map(
                        each ->
                                new TopicSettingJson(
                                        each.key(),
                                        each.defaultValue(),
                                        each.allowed().words(),
                                        each.description()))
                .toList();
    }
}
