package io.mainstay.registry.api;

import io.mainstay.common.NumberedEnum;

/// The part of the registry that a reader needs; see [ServiceRegistry#isKnown]. Names that do not
/// apply to the extent are empty.
public record ReadScope(Extent extent, String namespace, String service, String instanceId) {
    /// The names, counts and settings of all services.
    public static final ReadScope DIRECTORY = new ReadScope(Extent.DIRECTORY, "", "", "");

    /// A name above the limits matches nothing, and is cut so that it fits a request to another node.
    public ReadScope {
        namespace = cut(namespace);
        service = cut(service);
        instanceId = cut(instanceId);
    }

    private static String cut(String name) {
        return name.substring(0, Math.min(name.length(), RegistryLimits.MAX_ID_CHARS + 1));
    }

    /// From wide to narrow.
    public enum Extent implements NumberedEnum {
        DIRECTORY(1),
        NAMESPACE(2),
        SERVICE(3),
        INSTANCE(4);
        private final int number;

        Extent(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public static ReadScope ofNamespace(String namespace) {
        return new ReadScope(Extent.NAMESPACE, namespace, "", "");
    }

    public static ReadScope ofService(String namespace, String service) {
        return new ReadScope(Extent.SERVICE, namespace, service, "");
    }

    public static ReadScope of(ServiceName name) {
        return ofService(name.namespace(), name.service());
    }

    public static ReadScope of(InstanceKey key) {
        return new ReadScope(Extent.INSTANCE, key.namespace(), key.service(), key.instanceId());
    }

    public boolean isWithinService() {
        return extent == Extent.SERVICE || extent == Extent.INSTANCE;
    }

    public ServiceName serviceName() {
        return new ServiceName(namespace, service);
    }
}
