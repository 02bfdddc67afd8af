package io.mainstay.common;

/// The max number of resources of one kind in each namespace. Provided by the component that
/// manages namespaces, and used by the domains that create the resources. Thread-safe.
public interface NamespaceQuota {

    long UNLIMITED = Long.MAX_VALUE;

    /// Returns the limit, or [#UNLIMITED]. Allocates nothing.
    long limit(String namespace);

    /// Returns the error message for a creation that this quota rejects.
    String exceededMessage(String namespace);

    /// Finds quotas by kind.
    @FunctionalInterface
    interface Lookup {

        /// Limits nothing.
        Lookup NONE =
                _ ->
                        new NamespaceQuota() {
                            @Override
                            public long limit(String namespace) {
                                return UNLIMITED;
                            }

                            @Override
                            public String exceededMessage(String namespace) {
                                return "Quota exceeded";
                            }
                        };

        /// @param kind the quota's name in the admin API, such as `znodes`
        NamespaceQuota of(String kind);
    }
}
