package io.mainstay.it.nacos;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Records the lists that a stock client's listener receives.
public final class NamingWatcher {

    private final List<List<Map<String, Object>>> lists = new CopyOnWriteArrayList<>();

    /// @param selection the service, and optionally its group and clusters
    public NamingWatcher(StockNacosClient client, Object... selection) {
        client.call(
                "subscribe",
                Stream.concat(Stream.of(selection), Stream.of(client.instanceListener(lists::add)))
                        .toArray());
    }

    /// Returns the sorted ports of each list.
    public List<List<Integer>> history() {
        return lists.stream().map(NamingWatcher::ports).toList();
    }

    static List<Integer> ports(List<Map<String, Object>> instances) {
        return instances.stream().map(instance -> (Integer) instance.get("port")).sorted().toList();
    }

    public List<Map<String, Object>> awaitPorts(Integer... ports) {
        return await("ports " + List.of(ports), last -> ports(last).equals(List.of(ports)));
    }

    void awaitAll(String property, Object value) {
        await(
                property + "=" + value,
                last ->
                        !last.isEmpty()
                                && last.stream()
                                        .allMatch(
                                                instance -> value.equals(instance.get(property))));
    }

    private List<Map<String, Object>> await(
            String description, Predicate<List<Map<String, Object>>> condition) {
        try {
            NamingApi.await(description, () -> !lists.isEmpty() && condition.test(lists.getLast()));
        } catch (AssertionError timeout) {
            throw new AssertionError("No " + description + " in " + history(), timeout);
        }
        return lists.getLast();
    }
}
