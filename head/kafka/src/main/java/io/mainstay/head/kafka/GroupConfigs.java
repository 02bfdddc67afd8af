package io.mainstay.head.kafka;

import io.mainstay.common.Result;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.GroupSettingStore;

import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Describes and alters the configs of individual consumer groups and share groups.
record GroupConfigs(GroupSettingStore settings) {

    static boolean isGroup(byte type) {
        return type == ConfigResource.Type.GROUP.id();
    }

    List<DescribeConfigsResourceResult> describe(
            DescribeConfigsResource resource, DescribeConfigsRequestData request) {
        Map<String, String> overrides = settings.overrides(resource.resourceName());
        List<String> keys = resource.configurationKeys();
        List<DescribeConfigsResourceResult> all = new ArrayList<>();
        for (GroupSetting setting : GroupSetting.values()) {
            boolean isListed =
                    keys == null || keys.isEmpty()
                            ? setting.isKafkaSetting() || overrides.containsKey(setting.key())
                            : keys.contains(setting.key());
            if (!isListed) {
                continue;
            }
            ConfigSource source =
                    overrides.containsKey(setting.key())
                            ? ConfigSource.GROUP_CONFIG
                            : ConfigSource.DEFAULT_CONFIG;
            all.add(
                    new DescribeConfigsResourceResult()
                            .setName(setting.key())
                            .setValue(overrides.getOrDefault(setting.key(), setting.defaultValue()))
                            .setConfigSource(source.id())
                            .setConfigType(typeOf(setting).id())
                            .setDocumentation(
                                    request.includeDocumentation() ? setting.description() : null));
        }
        return all;
    }

    private static ConfigType typeOf(GroupSetting setting) {
        if (setting == GroupSetting.DEAD_LETTER_COPY_RECORD) {
            return ConfigType.BOOLEAN;
        }
        return setting.isNumber() ? ConfigType.INT : ConfigType.STRING;
    }

    CompletableFuture<Result<Result.Empty>> alter(
            String group, Map<String, @Nullable String> changes, boolean validateOnly) {
        String problem =
                group.isEmpty() ? "Group name must not be empty" : GroupSetting.validate(changes);
        return problem != null || validateOnly
                ? CompletableFuture.completedFuture(
                        problem == null
                                ? Result.DONE
                                : new Result.Rejected<>(Result.Kind.INVALID, problem))
                : settings.change(group, changes);
    }
}
