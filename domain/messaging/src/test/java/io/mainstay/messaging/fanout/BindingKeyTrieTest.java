package io.mainstay.messaging.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.mqtt.rules.MqttTopics;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/// Compares the trie and MQTT's matching with a plain recursive matcher.
class BindingKeyTrieTest {
    private final Random random = new Random(1);

    private List<String> words(String... alphabet) {
        return random.ints(1 + random.nextInt(4), 0, alphabet.length)
                .mapToObj(i -> alphabet[i])
                .toList();
    }

    private static boolean matches(List<String> pattern, List<String> key) {
        if (pattern.isEmpty()) {
            return key.isEmpty();
        }
        List<String> rest = pattern.subList(1, pattern.size());
        if (pattern.getFirst().equals("#")) {
            return matches(rest, key)
                    || (!key.isEmpty() && matches(pattern, key.subList(1, key.size())));
        }
        return !key.isEmpty()
                && List.of("*", key.getFirst()).contains(pattern.getFirst())
                && matches(rest, key.subList(1, key.size()));
    }

    @Test
    void findsEachMatchingKeyOnce() {
        BindingKeyTrie<List<String>> trie = new BindingKeyTrie<>();
        Set<List<String>> model = new HashSet<>();
        for (int i = 0; i < 500; i++) {
            List<String> pattern = words("a", "b", "*", "#");
            if (model.add(pattern)) {
                trie.put(String.join(".", pattern), pattern);
            } else {
                model.remove(pattern);
                trie.remove(String.join(".", pattern));
            }
            List<String> key = words("a", "b", "c", "*", "#");
            List<List<String>> found = new ArrayList<>();
            trie.forEachMatch(String.join(".", key), found::add);
            assertThat(found).doesNotHaveDuplicates();
            assertThat(Set.copyOf(found))
                    .isEqualTo(
                            model.stream()
                                    .filter(each -> matches(each, key))
                                    .collect(Collectors.toSet()));
        }
    }

    @Test
    void bindingOfAnMqttFilterRoutesAllThatItMatches() {
        for (int i = 0; i < 10_000; i++) {
            String filter = String.join("/", words("a", "", "$a", "*", "+", "#"));
            List<String> levels = words("a", "aa", "", "$a", "*");
            String topic = String.join("/", levels);
            if (MqttTopics.isValidFilter(filter) && !topic.isEmpty()) {
                boolean isRouted =
                        matches(List.of(MqttTopics.bindingKey(filter).split("\\.", -1)), levels);
                assertThat(MqttTopics.bindingMatches(filter, topic))
                        .as("%s %s", filter, topic)
                        .isEqualTo(isRouted);
                if (MqttTopics.matches(filter, topic)) {
                    assertThat(isRouted && topic.startsWith(MqttTopics.literalPrefix(filter)))
                            .as("%s %s", filter, topic)
                            .isTrue();
                }
            }
        }
    }
}
