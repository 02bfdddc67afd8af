package io.mainstay.registry.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

class RegistrySessionTest {
    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 3_000);

    private final List<InstanceRegistration> proposed = new ArrayList<>();
    private Result<Long> outcome = new Result.Applied<>(1L);

    @Test
    void rejectedUpdateIsNotRepeated() {
        var registry =
                (ServiceRegistry)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ServiceRegistry.class},
                                (_, method, args) ->
                                        switch (method.getName()) {
                                            case "register" -> register(args);
                                            case "isSharded" -> false;
                                            default -> Optional.empty();
                                        });
        RegistrySession session =
                new RegistrySessionManager(registry, (_, _, _) -> {}, new SimClock(0), 1)
                        .open("client", "default", "", new RegistrySessionTerms(LEASE, 0), null);
        InstanceKey key = RegistryTestData.key("A", "1");
        InstanceRegistration valid =
                RegistryTestData.registration(key, ServiceInstanceStatus.UP, LEASE);
        session.register(valid, _ -> {});
        outcome = new Result.Rejected<>(Result.Kind.INVALID, "invalid");
        session.register(
                RegistryTestData.registration(key, ServiceInstanceStatus.UP, new LeaseTerms(1, 1)),
                _ -> {});

        session.drain(0, _ -> {});

        assertThat(proposed.getLast())
                .isEqualTo(valid.withDeclared(ServiceInstanceStatus.OUT_OF_SERVICE));
    }

    @SuppressWarnings("unchecked")
    private Object register(Object[] args) {
        proposed.add((InstanceRegistration) args[0]);
        ((Consumer<Result<Long>>) args[2]).accept(outcome);
        return null;
    }
}
