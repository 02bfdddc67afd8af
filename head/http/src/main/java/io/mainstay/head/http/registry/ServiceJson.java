package io.mainstay.head.http.registry;

import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceSummary;

import java.util.List;

/// A registered service.
///
/// @param nacosNames each `GROUP@@name` under which Nacos clients registered it
record ServiceJson(
        String namespace,
        String service,
        long revision,
        int instances,
        long up,
        List<String> nacosNames) {

    static ServiceJson of(ServiceSummary summary) {
        ServiceInstancesView service = summary.toView();

        return new ServiceJson(
                service.namespace(),
                service.service(),
                service.revision(),
                service.count(),
                service.upCount(),
                summary.spellings().stream().sorted().toList());
    }
}
