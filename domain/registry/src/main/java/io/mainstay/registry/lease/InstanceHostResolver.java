package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// Determines the host that an instance runs on. Instances share a host if they declare the same
/// machine name, or if their heartbeats come from the same address. An instance without a machine
/// name inherits the one declared by other instances with its address, unless they disagree, as
/// they do behind a proxy.
final class InstanceHostResolver {

    private static final String AMBIGUOUS = "";

    private final Map<String, String> machineByAddress = new HashMap<>();

    InstanceHostResolver(Collection<ServiceLeases> services) {
        for (ServiceLeases service : services) {
            for (LeaseSlot slot : service.byInstanceId().values()) {
                if (!slot.machine().isEmpty() && !slot.address().isEmpty()) {
                    machineByAddress.merge(
                            slot.address(),
                            slot.machine(),
                            (one, other) -> one.equals(other) ? one : AMBIGUOUS);
                }
            }
        }
    }

    String hostOf(LeaseSlot slot) {
        String address = slot.address();
        String machine =
                slot.machine().isEmpty()
                        ? machineByAddress.getOrDefault(address, AMBIGUOUS)
                        : slot.machine();
        if (!machine.equals(AMBIGUOUS)) {
            return machine;
        }
        return address.isEmpty() ? slot.declaredAddress() : address;
    }
}
