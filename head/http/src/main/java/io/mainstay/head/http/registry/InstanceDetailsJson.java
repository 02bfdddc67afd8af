package io.mainstay.head.http.registry;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.RegisteredInstance;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/// An instance, with the fields of its registration that lists and events omit.
///
/// @param attributes as registered, without the one that a weight override adds
record InstanceDetailsJson(
        @JsonUnwrapped InstanceJson summary,
        String vip,
        String secureVip,
        Map<String, String> labels,
        Map<String, String> attributes) {

    static InstanceDetailsJson of(
            RegisteredInstance instance, @Nullable LeaseView lease, boolean showsSecrets) {
        Map<String, String> attributes =
                new TreeMap<>(InstanceRegistration.of(instance).attributes());
        if (!showsSecrets) {
            attributes.keySet().removeIf(ConsulAttributes::isSecret);
        }
        return new InstanceDetailsJson(
                InstanceJson.of(instance, lease),
                instance.vip(),
                instance.secureVip(),
                instance.labels(),
                attributes);
    }
}
