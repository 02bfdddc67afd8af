package io.mainstay.head.http.registry;

import io.mainstay.registry.api.NacosAttributes;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceSummary;

import org.jspecify.annotations.Nullable;

/// The properties of an instance that a Nacos client registered.
///
/// @param service `GROUP@@name`, in the client's spelling
record NacosInstanceJson(String service, String cluster, double weight) {

    static @Nullable NacosInstanceJson of(RegisteredInstance instance) {
        String service = instance.attributes().get(ServiceSummary.SPELLING_ATTRIBUTE);
        return service == null
                ? null
                : new NacosInstanceJson(
                        service,
                        NacosAttributes.clusterOf(instance),
                        NacosAttributes.weightOf(instance));
    }
}
