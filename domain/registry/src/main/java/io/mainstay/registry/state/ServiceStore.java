package io.mainstay.registry.state;

import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The replicated data of a [RegistryMachine], with its estimated heap. Confined to the apply thread.
final class ServiceStore {
    final TreeMap<ServiceName, RegisteredService> services = new TreeMap<>();
    final NamespaceBytes namespaceBytes = new NamespaceBytes();
    ServiceSettingsTable settings = ServiceSettingsTable.EMPTY;
    RetainedOverrideTable retained = new RetainedOverrideTable(this::countHeap);
    long heapBytes;

    void put(RegisteredInstance instance, long serviceRevision) {
        ServiceName name = ServiceName.of(instance.key());
        RegisteredService service = services.computeIfAbsent(name, _ -> new RegisteredService());
        long bytesBefore = service.heapBytes();
        service.put(instance);
        countHeap(name, service.heapBytes() - bytesBefore);
        service.revision = serviceRevision;
    }

    void remove(InstanceKey key, long serviceRevision) {
        ServiceName name = ServiceName.of(key);
        RegisteredService service = Objects.requireNonNull(services.get(name));
        long bytesBefore = service.heapBytes();
        service.remove(key.instanceId());
        countHeap(name, service.heapBytes() - bytesBefore);
        service.revision = serviceRevision;
        if (service.instances().isEmpty()) {
            services.remove(name);
        }
    }

    /// Removes everything about the matching services.
    void removeAll(Predicate<ServiceName> filter) {
        for (ServiceName name : services.keySet().stream().filter(filter).toList()) {
            countHeap(name, -Objects.requireNonNull(services.remove(name)).heapBytes());
        }
        var kept = new TreeMap<>(settings.byService());
        kept.keySet().removeIf(filter);
        settings = new ServiceSettingsTable(Collections.unmodifiableSortedMap(kept));
        retained.rows().stream()
                .map(RetainedOverrideTable.Row::key)
                .filter(key -> filter.test(ServiceName.of(key)))
                .forEach(retained::remove);
    }

    /// Counts the heap again after `services` was replaced, and replaces the retained overrides.
    void recount(List<RetainedOverrideTable.Row> rows) {
        heapBytes = 0;
        namespaceBytes.clear();
        services.forEach((name, service) -> countHeap(name, service.heapBytes()));
        retained = new RetainedOverrideTable(this::countHeap);
        rows.forEach(retained::put);
    }

    private void countHeap(ServiceName name, long change) {
        heapBytes += change;
        namespaceBytes.add(name.namespace(), change);
    }
}
