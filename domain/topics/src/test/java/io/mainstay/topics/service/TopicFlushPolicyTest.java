package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicChange.Configure;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.rules.TopicRules;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;

/// Checks which topics may flush asynchronously, and which do by default.
class TopicFlushPolicyTest {

    private static final Map<String, String> ASYNC = Map.of("flush.mode", "async");

    private int level = FormatLevel.NEWEST;
    private List<Integer> nodes = List.of(1);

    private final TopicFlushPolicy policy = policy();

    /// Existing topics have the replication factor 3.
    private TopicFlushPolicy policy() {
        var replicas =
                (ReplicationStatus)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ReplicationStatus.class},
                                (_, method, arguments) ->
                                        switch (method.getName()) {
                                            case "nodes" -> new TreeSet<>(nodes);
                                            case "effectiveFactor" -> arguments[0];
                                            default -> 3;
                                        });
        FeatureGate gate = () -> level;
        return new TopicFlushPolicy(true, gate, replicas);
    }

    private static TopicView topic(Map<String, String> settings) {
        return new TopicView("t", new UUID(1, 1), 1, List.of(1), settings);
    }

    private @Nullable String error(TopicChange change, @Nullable TopicView current) {
        var rejection = policy.validate(change, current);
        return rejection == null ? null : rejection.message();
    }

    private Map<String, String> settingsOf(Create create) {
        return ((Create) policy.withDefault(create)).settings();
    }

    @Test
    void singleNodeAllowsEveryReplicationFactor() {
        assertThat(error(new Create("t", 1, ASYNC, 3), null)).isNull();
        assertThat(error(new Configure("t", ASYNC), topic(Map.of()))).isNull();
        assertThat(settingsOf(new Create("t", 1, Map.of(), 3))).isEqualTo(ASYNC);
        assertThat(settingsOf(new Create("t", 1, Map.of("flush.mode", "sync"))))
                .containsValue("sync");
    }

    @Test
    void clusterAllowsOnlyOneReplica() {
        nodes = List.of(1, 2, 3);
        assertThat(error(new Create("t", 1, ASYNC, 1), null)).isNull();
        assertThat(error(new Create("t", 1, ASYNC, 3), null)).contains("flush.mode");
        assertThat(error(new Configure("t", ASYNC), topic(Map.of()))).contains("flush.mode");
        assertThat(settingsOf(new Create("t", 1, Map.of(), 1))).isEqualTo(ASYNC);
        assertThat(settingsOf(new Create("t", 1, Map.of(), 3))).isEmpty();
    }

    @Test
    void topicThatHasGainedReplicasMayRepeatItsSetting() {
        nodes = List.of(1, 2, 3);
        assertThat(error(new Configure("t", ASYNC), topic(ASYNC))).isNull();
    }

    @Test
    void isRejectedUntilTheUpgradeIsFinalized() {
        level = FormatLevel.MINIMUM;
        assertThat(error(new Create("t", 1, ASYNC, 1), null)).contains("cluster finalize");
        assertThat(settingsOf(new Create("t", 1, Map.of(), 1))).isEmpty();
    }

    @Test
    void conflictsWithSettingsThatAskForEarlierSyncs() {
        Map<String, String> everyRecord = Map.of("flush.messages", "1");
        assertThat(settingsOf(new Create("t", 1, everyRecord, 1))).isEqualTo(everyRecord);
        assertThat(error(new Configure("t", ASYNC), topic(everyRecord))).contains("flush.messages");
        assertThat(error(new Configure("t", Map.of("flush.ms", "99")), topic(ASYNC)))
                .contains("flush.ms");
        assertThat(error(new Configure("t", Map.of("flush.ms", "100")), topic(ASYNC))).isNull();
        assertThat(
                        error(
                                new Configure("t", Collections.singletonMap("flush.mode", null)),
                                topic(ASYNC)))
                .isNull();
    }

    @Test
    void internalTopicsStaySynced() {
        assertThat(error(new Configure("__consumer_offsets", ASYNC), topic(Map.of())))
                .contains("internal");
        assertThat(settingsOf(new Create("__consumer_offsets", 1, Map.of()))).isEmpty();
    }

    @Test
    void topicDefaultsPointToTheNodeSetting() {
        assertThat(TopicRules.validateDefaults(List.of("flush.mode=async")).orElseThrow())
                .contains("journal.default-flush-mode");
    }
}
