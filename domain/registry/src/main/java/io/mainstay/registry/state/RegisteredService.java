package io.mainstay.registry.state;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceSummary;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;

/// One service in a [RegistryMachine]: its instances sorted by id, and the raft offset of its last
/// change.
///
/// Uses an array rather than a tree, because each publish copies the whole list into a view, and
/// copying an array of thousands takes microseconds.
final class RegisteredService {
    /// The objects of a service and of its view.
    private static final int SERVICE_BYTES = 600;

    private final ArrayList<RegisteredInstance> instances = new ArrayList<>();
    private final EnumMap<ServiceInstanceStatus, Integer> statusCounts =
            new EnumMap<>(ServiceInstanceStatus.class);
    long revision;

    /// The sum of each instance's [InstanceSize] beside its predecessor.
    private long instanceBytes;

    /// Null after a change.
    private @Nullable ServiceSummary summary;

    @Nullable RegisteredInstance find(String instanceId) {
        int index = indexOf(instanceId);
        return index < 0 ? null : instances.get(index);
    }

    void put(RegisteredInstance instance) {
        int index = indexOf(instance.key().instanceId());
        if (index < 0) {
            int position = -index - 1;
            instanceBytes -= bytesAt(position);
            instances.add(position, instance);
            instanceBytes += bytesAt(position) + bytesAt(position + 1);
        } else {
            instanceBytes -= bytesAt(index) + bytesAt(index + 1);
            count(instances.set(index, instance), -1);
            instanceBytes += bytesAt(index) + bytesAt(index + 1);
        }
        count(instance, 1);
    }

    void remove(String instanceId) {
        int index = indexOf(instanceId);
        if (index >= 0) {
            instanceBytes -= bytesAt(index) + bytesAt(index + 1);
            count(instances.remove(index), -1);
            instanceBytes += bytesAt(index);
        }
    }

    private long bytesAt(int index) {
        return index >= instances.size()
                ? 0
                : InstanceSize.of(
                        instances.get(index), index == 0 ? null : instances.get(index - 1));
    }

    /// Returns the estimated heap; 0 without instances.
    long heapBytes() {
        return instances.isEmpty() ? 0 : SERVICE_BYTES + instanceBytes;
    }

    private void count(RegisteredInstance instance, int sign) {
        summary = null;
        // Returning null removes the entry.
        statusCounts.merge(
                instance.status(), sign, (sum, change) -> sum + change == 0 ? null : sum + change);
    }

    RegisteredService copy() {
        RegisteredService copy = new RegisteredService();
        copy.instances.addAll(instances);
        copy.statusCounts.putAll(statusCounts);
        copy.revision = revision;
        copy.instanceBytes = instanceBytes;
        return copy;
    }

    /// Returns an immutable copy of the current state.
    ServiceInstancesView view(ServiceName name) {
        return new ServiceInstancesView(
                name.namespace(),
                name.service(),
                revision,
                List.copyOf(instances),
                Collections.unmodifiableMap(new EnumMap<>(statusCounts)));
    }

    ServiceSummary summary(ServiceName name) {
        if (summary == null) {
            summary = ServiceSummary.of(view(name));
        }
        return summary;
    }

    /// Returns a read-only live view of the instances.
    List<RegisteredInstance> instances() {
        return Collections.unmodifiableList(instances);
    }

    /// Returns the index of an instance, or -(insertion point) - 1.
    private int indexOf(String instanceId) {
        int low = 0;
        int high = instances.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = instances.get(middle).key().instanceId().compareTo(instanceId);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }
}
