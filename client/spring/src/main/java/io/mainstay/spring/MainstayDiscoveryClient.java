package io.mainstay.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

import java.util.List;

/// The blocking discovery client. It blocks only on the first lookup of a service, and when listing
/// service names.
public final class MainstayDiscoveryClient implements DiscoveryClient {
    private final ServiceViews views;
    private final ServiceNameCatalog catalog;
    private final int order;

    MainstayDiscoveryClient(ServiceViews views, ServiceNameCatalog catalog, int order) {
        this.views = views;
        this.catalog = catalog;
        this.order = order;
    }

    @Override
    public String description() {
        return "Mainstay discovery client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return views.instances(serviceId);
    }

    @Override
    public List<String> getServices() {
        return catalog.fetchNames();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
