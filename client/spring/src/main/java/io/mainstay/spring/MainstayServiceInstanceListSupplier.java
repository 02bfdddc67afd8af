package io.mainstay.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

import reactor.core.publisher.Flux;

import java.util.List;

/// Supplies Spring Cloud LoadBalancer with the latest instance list pushed by the node. There is no
/// cache in between, whereas the stock supplier can keep returning a removed instance for 35 s.
public final class MainstayServiceInstanceListSupplier implements ServiceInstanceListSupplier {
    private final String serviceId;
    private final ServiceViews views;

    MainstayServiceInstanceListSupplier(String serviceId, ServiceViews views) {
        this.serviceId = serviceId;
        this.views = views;
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return Flux.defer(() -> views.changes(serviceId));
    }
}
