package io.mainstay.head.nacos.naming;

import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.ServiceName;

import java.util.Locale;

/// The case-sensitive name of a Nacos service.
///
/// @param namespace the registry's name for it: `default`, not `public`
public record NacosServiceName(String namespace, String group, String name) {

    static final String DEFAULT_GROUP = "DEFAULT_GROUP";
    private static final String SEPARATOR = "@@";

    /// Splits `GROUP@@name`, or combines a bare name with `group`.
    static NacosServiceName of(String namespace, String group, String name) {
        int separator = name.indexOf(SEPARATOR);
        return separator < 0
                ? new NacosServiceName(namespace, group, name)
                : new NacosServiceName(
                        namespace,
                        name.substring(0, separator),
                        name.substring(separator + SEPARATOR.length()));
    }

    /// Returns the service under which an instance is listed.
    public static NacosServiceName of(RegisteredInstance instance) {
        InstanceKey key = instance.key();
        String spelling = instance.attributes().get(NacosInstanceMapper.SERVICE);
        if (spelling != null) {
            return of(key.namespace(), DEFAULT_GROUP, spelling);
        }
        return of(ServiceName.of(key));
    }

    /// Returns the name of a service that was registered through another protocol.
    static NacosServiceName of(ServiceName key) {
        NacosServiceName upper = of(key.namespace(), DEFAULT_GROUP, key.service());
        return new NacosServiceName(
                key.namespace(), upper.group, upper.name.toLowerCase(Locale.ROOT));
    }

    /// @throws NacosException if the registry cannot hold this name
    NacosServiceName validated() {
        if (group.isBlank()
                || name.isBlank()
                || name.contains(SEPARATOR)
                || (group + "@").contains(SEPARATOR)) {
            throw NacosException.invalid("Parameter 'serviceName' must be 'name' or 'group@@name'.")
                    .asIllegalCharactersIn("serviceName");
        }
        String error =
                RegistryLimits.validate(new InstanceKey(namespace, inRegistry().service(), name));
        if (error != null) {
            throw NacosException.invalid(error);
        }
        return this;
    }

    public String grouped() {
        return group + SEPARATOR + name;
    }

    /// Returns the name that other protocols see. Names that differ only in case share it.
    public ServiceName inRegistry() {
        return new ServiceName(
                namespace,
                (group.equals(DEFAULT_GROUP) ? name : grouped()).toUpperCase(Locale.ROOT));
    }
}
