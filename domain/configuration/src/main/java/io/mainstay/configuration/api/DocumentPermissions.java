package io.mainstay.configuration.api;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Set;

/// Maps requests for documents to the [Authorizer], for every protocol. Thread-safe.
///
/// An application may not change the configuration of others. It writes the groups that the operator
/// has opened. Elsewhere it only publishes what Dubbo does at startup, and removes nothing.
public final class DocumentPermissions {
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
        return applicationGroups.contains("*") || applicationGroups.contains(key.group());
    }

    /// Returns whether the principal may publish under this name only with [#authorizeDubboPublish].
    public boolean isLimitedToDubbo(Principal principal, DocumentKey key) {
        return !isApplicationWritable(key)
                && DubboDocuments.isName(key)
                && !Authorizer.isAllowed(principal, Action.OPERATE, resource(key))
                && Authorizer.isAllowed(principal, Action.WRITE, resource(key));
    }

    /// Decides on a draft of a principal that [#isLimitedToDubbo]. The caller must publish it on the
    /// condition that `current` is still the main version.
    public Decision authorizeDubboPublish(
            Principal principal, DocumentDraft draft, @Nullable Document current) {
        boolean isDubbos =
                draft.gray() == null
                        && DubboDocuments.isUpdate(
                                draft.key(),
                                current == null ? null : current.content().text(),
                                draft.content().text());
        return Authorizer.authorize(
                principal, isDubbos ? Action.WRITE : Action.OPERATE, resource(draft.key()));
    }

    private static Resource resource(DocumentKey key) {
        return new Resource(ResourceType.DOCUMENT, key.namespace(), key.group() + "/" + key.name());
    }
}
