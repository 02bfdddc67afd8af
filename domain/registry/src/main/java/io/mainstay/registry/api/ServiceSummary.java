package io.mainstay.registry.api;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// What every node knows about a service, also without its instances. Immutable.
///
/// @param spellings the distinct values of [#SPELLING_ATTRIBUTE]
/// @param selfRenewing the number of instances that hold their own lease
public record ServiceSummary(
        ServiceName name,
        long revision,
        List<StatusCount> statusCounts,
        Set<String> spellings,
        int selfRenewing) {
    /// The instance attribute with the case-sensitive name that its client gave the service.
    public static final String SPELLING_ATTRIBUTE = "nacos.service";

    public record StatusCount(ServiceInstanceStatus status, int count) {}

    /// Scans the instances.
    public static ServiceSummary of(ServiceInstancesView view) {
        Set<String> spellings = new TreeSet<>();
        int selfRenewing = 0;
        for (RegisteredInstance instance : view.instances()) {
            if (instance.attributes().get(SPELLING_ATTRIBUTE) instanceof String spelling) {
                spellings.add(spelling);
            }
            selfRenewing += instance.holder().equals(instance.key().instanceId()) ? 1 : 0;
        }
        return new ServiceSummary(
                view.name(),
                view.revision(),
                view.statusCounts().entrySet().stream()
                        .map(each -> new StatusCount(each.getKey(), each.getValue()))
                        .toList(),
                spellings,
                selfRenewing);
    }

    /// Returns a view that has the counts, but lists no instances.
    public ServiceInstancesView toView() {
        return new ServiceInstancesView(
                name.namespace(),
                name.service(),
                revision,
                List.of(),
                statusCounts.stream()
                        .collect(Collectors.toMap(StatusCount::status, StatusCount::count)));
    }

    public int count() {
        return statusCounts.stream().mapToInt(StatusCount::count).sum();
    }
}
