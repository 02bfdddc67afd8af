package io.mainstay.configuration.api;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;

import java.util.Collection;
import java.util.Set;
import java.util.regex.Pattern;

/// Maps requests for documents to the [Authorizer], for every protocol. Thread-safe.
///
/// An application may not change the configuration of others. It writes only what Dubbo publishes at
/// startup, and the groups that the operator has opened.
public final class DocumentPermissions {
    private static final String JAVA_TYPE = "(?:[\\w$]++\\.)*+[A-Z][\\w$]*+";

    /// The name in the group `mapping`, whose documents list the applications that provide an interface.
    private static final Pattern DUBBO_MAPPING = Pattern.compile(JAVA_TYPE);

    /// `interface:version:group:side:application`, in a group that the application chooses.
    private static final Pattern DUBBO_INTERFACE =
            Pattern.compile(JAVA_TYPE + ":[^:]*:[^:]*:(?:provider|consumer)(?::[^:]+){1,2}");

    /// Dubbo stores an application's metadata in a group that is named after its digest.
    private static final Pattern DUBBO_REVISION = Pattern.compile("[0-9a-f]{32}");

    /// The names that Spring, Apollo and Nacos's clients load, and Dubbo's routing rules.
    private static final Pattern CONFIGURATION =
            Pattern.compile(
                    ".*\\.(ya?ml|properties|json|xml|txt|html|toml|conf|cfg|ini|configurators|migration|\\w+-router)");

    private final Set<String> applicationGroups;

    /// @param applicationGroups further groups that applications may write; `*` for all
    public DocumentPermissions(Collection<String> applicationGroups) {
        this.applicationGroups = Set.copyOf(applicationGroups);
    }

    /// Decides on reading contents or their MD5, and on listening.
    public Decision authorizeRead(Principal principal, DocumentKey key) {
        return Authorizer.authorize(principal, Action.READ_SECRET, resource(key));
    }

    /// Decides on publishing and removing.
    public Decision authorizeWrite(Principal principal, DocumentKey key) {
        return Authorizer.authorize(
                principal,
                isApplicationWritable(key) ? Action.WRITE : Action.OPERATE,
                resource(key));
    }

    private boolean isApplicationWritable(DocumentKey key) {
        return applicationGroups.contains("*")
                || applicationGroups.contains(key.group())
                || isDubboMetadata(key);
    }

    private static boolean isDubboMetadata(DocumentKey key) {
        return !CONFIGURATION.matcher(key.name()).matches()
                && (DUBBO_INTERFACE.matcher(key.name()).matches()
                        || DUBBO_REVISION.matcher(key.group()).matches()
                        || (key.group().equals("mapping")
                                && DUBBO_MAPPING.matcher(key.name()).matches()));
    }

    private static Resource resource(DocumentKey key) {
        return new Resource(ResourceType.DOCUMENT, key.namespace(), key.group() + "/" + key.name());
    }
}
