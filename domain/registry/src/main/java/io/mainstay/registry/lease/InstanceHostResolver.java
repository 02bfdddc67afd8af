package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// Which instances share a machine: those that give it the same name, and those whose beats come from the same address. Who gives none is where
/// others are that come from its address and give one, unless these disagree, as behind a proxy.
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
