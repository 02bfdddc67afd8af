package io.mainstay.messaging.fanout;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// A map from binding keys to values, which finds all keys that match a routing key as in a topic exchange. It does not backtrack. Not thread-safe.
final class BindingKeyTrie<V> {
    private final Map<String, BindingKeyTrie<V>> children = new HashMap<>(2);
    private boolean isHash;
    private @Nullable V value;

    private static String[] wordsOf(String key) {
        return key.isEmpty() ? new String[0] : key.split("\\.", -1);
    }

    void put(String key, V newValue) {
        BindingKeyTrie<V> node = this;
        for (String word : wordsOf(key)) {
            node = node.children.computeIfAbsent(word, _ -> new BindingKeyTrie<>());
            node.isHash = word.equals("#");
        }
        node.value = newValue;
    }

    void remove(String key) {
        remove(wordsOf(key), 0);
    }

    /// @return whether this node is now empty
    private boolean remove(String[] words, int index) {
        if (index == words.length) {
            value = null;
        } else {
            children.computeIfPresent(
                    words[index], (_, child) -> child.remove(words, index + 1) ? null : child);
        }
        return value == null && children.isEmpty();
    }

    void forEachMatch(String routingKey, Consumer<V> action) {
        Set<BindingKeyTrie<V>> active = new HashSet<>();
        enter(this, active);
        for (String word : wordsOf(routingKey)) {
            Set<BindingKeyTrie<V>> next = new HashSet<>();
            for (BindingKeyTrie<V> node : active) {
                enter(node.isHash ? node : null, next);
                enter(node.children.get(word), next);
                enter(node.children.get("*"), next);
            }
            active = next;
        }
        for (BindingKeyTrie<V> node : active) {
            if (node.value != null) {
                action.accept(node.value);
            }
        }
    }

    private static <V> void enter(
            @Nullable BindingKeyTrie<V> first, Set<BindingKeyTrie<V>> active) {
        BindingKeyTrie<V> node = first;
        while (node != null && active.add(node)) {
            node = node.children.get("#");
        }
    }
}
