package io.mainstay.head.http.registry;

import io.mainstay.registry.api.ServiceInstancesView;

/// A registered service.
record ServiceJson(String namespace, String service, long revision, int instances, long up) {

    static ServiceJson of(ServiceInstancesView service) {

        return new ServiceJson(
                service.namespace(),
                service.service(),
                service.revision(),
                service.count(),
                service.upCount());
    }
}
