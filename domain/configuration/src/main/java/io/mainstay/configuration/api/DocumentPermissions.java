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
    /// Dubbo stores an application's metadata in a group that is named after its digest.
    private static final Pattern DUBBO_GROUP = Pattern.compile("mapping|[0-9a-f]{32}");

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
                || DUBBO_GROUP.matcher(key.group()).matches()
                || key.name().contains(":provider:")
                || key.name().contains(":consumer:");
    }

    private static Resource resource(DocumentKey key) {
        return new Resource(ResourceType.DOCUMENT, key.namespace(), key.group() + "/" + key.name());
    }
}
