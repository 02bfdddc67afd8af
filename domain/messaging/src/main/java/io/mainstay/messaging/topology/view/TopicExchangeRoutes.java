package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Routes for a topic exchange. Keys are words separated by dots, and an empty key has no words. In
/// a binding key, `*` matches one word and `#` matches zero or more.
///
/// The binding keys form a trie. Matching consumes the routing key word by word and tracks all
/// active trie nodes, like an NFA. The work is therefore bounded by words times nodes for any
/// pattern, whereas backtracking takes exponential time on `#.a.#.a.#`.
record TopicExchangeRoutes(Node root) implements ExchangeRoutes {

    static final TopicExchangeRoutes NONE = new TopicExchangeRoutes(Node.EMPTY);

    @Override
    public TopicExchangeRoutes with(BindingView binding, long number, BindingTarget target) {
        return new TopicExchangeRoutes(root.with(splitWords(binding.routingKey()), 0, target));
    }

    @Override
    public TopicExchangeRoutes without(BindingView binding, BindingTarget target) {
        Node remaining = root.without(splitWords(binding.routingKey()), 0, target);
        return remaining == null ? NONE : new TopicExchangeRoutes(remaining);
    }

    @Override
    public void route(
            String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector) {
        TrieWalk walk = new TrieWalk();
        walk.enter(root);
        for (String word : splitWords(routingKey)) {
            walk.consume(word);
        }
        walk.activeNodes.forEach(node -> collector.addAll(node.targets));
        walk.activeHashNodes.forEach(node -> collector.addAll(node.targets));
    }

    static List<String> splitWords(String key) {
        List<String> words = new ArrayList<>(4);
        if (!key.isEmpty()) {
            int from = 0;
            for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', from)) {
                words.add(key.substring(from, dot));
                from = dot + 1;
            }
            words.add(key.substring(from));
        }
        return words;
    }

    /// The trie nodes that are active after the words consumed so far.
    private static final class TrieWalk {

        private static final int LINEAR_SCAN_LIMIT = 16;

        /// Nodes entered by a word or `*`. Each is reachable only from its parent, and is left at
        /// the next word.
        private List<Node> activeNodes = new ArrayList<>(4);

        /// Nodes entered by `#`. They stay active, because `#` can match any further word.
        private final List<Node> activeHashNodes = new ArrayList<>(4);

        /// The same nodes as a set, once there are many.
        private @Nullable Set<Node> activeHashNodeSet;

        void enter(Node node) {
            activeNodes.add(node);
            enterHashNodes(node);
        }

        private void enterHashNodes(Node node) {
            for (Node hash = node.hash; hash != null && !isActiveHashNode(hash); hash = hash.hash) {
                activeHashNodes.add(hash);
                if (activeHashNodeSet != null) {
                    activeHashNodeSet.add(hash);
                }
            }
        }

        private boolean isActiveHashNode(Node node) {
            if (activeHashNodeSet == null && activeHashNodes.size() > LINEAR_SCAN_LIMIT) {
                activeHashNodeSet = new HashSet<>(activeHashNodes);
            }
            return activeHashNodeSet == null
                    ? activeHashNodes.contains(node)
                    : activeHashNodeSet.contains(node);
        }

        void consume(String word) {
            List<Node> before = activeNodes;
            activeNodes = new ArrayList<>(4);
            int hashNodeCount = activeHashNodes.size();
            for (Node node : before) {
                step(node, word);
            }
            for (int i = 0; i < hashNodeCount; i++) {
                step(activeHashNodes.get(i), word);
            }
        }

        private void step(Node node, String word) {
            Node next = node.words.get(word);
            if (next != null) {
                enter(next);
            }
            if (node.star != null) {
                enter(node.star);
            }
        }
    }

    static final class Node {
        static final Node EMPTY =
                new Node(PersistentMap.empty(), null, null, BindingTargetSet.NONE);

        private final PersistentMap<String, Node> words;
        private final @Nullable Node star;
        private final @Nullable Node hash;
        private final BindingTargetSet targets;

        private Node(
                PersistentMap<String, Node> words,
                @Nullable Node star,
                @Nullable Node hash,
                BindingTargetSet targets) {
            this.words = words;
            this.star = star;
            this.hash = hash;
            this.targets = targets;
        }

        Node with(List<String> key, int index, BindingTarget target) {
            if (index == key.size()) {
                return new Node(words, star, hash, targets.with(target));
            }
            Node child = child(key.get(index));
            return withChild(
                    key.get(index), (child == null ? EMPTY : child).with(key, index + 1, target));
        }

        /// Returns `null` if the node becomes empty.
        @Nullable Node without(List<String> key, int index, BindingTarget target) {
            Node remaining = this;
            if (index == key.size()) {
                remaining = new Node(words, star, hash, targets.without(target));
            } else {
                Node child = child(key.get(index));
                if (child != null) {
                    remaining = withChild(key.get(index), child.without(key, index + 1, target));
                }
            }
            return remaining.isEmpty() ? null : remaining;
        }

        private boolean isEmpty() {
            return words.isEmpty() && star == null && hash == null && targets.isEmpty();
        }

        private @Nullable Node child(String word) {
            return switch (word) {
                case "*" -> star;
                case "#" -> hash;
                default -> words.get(word);
            };
        }

        private Node withChild(String word, @Nullable Node child) {
            return switch (word) {
                case "*" -> new Node(words, child, hash, targets);
                case "#" -> new Node(words, star, child, targets);
                default ->
                        new Node(
                                child == null ? words.without(word) : words.with(word, child),
                                star,
                                hash,
                                targets);
            };
        }
    }
}
