package io.mainstay.head.messaging;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.UserTags;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.client.ClientUser;

import org.jspecify.annotations.Nullable;

/// The user of a connection. It follows changes to its role and tags. Confined to the event loop.
///
/// A node without users allows everything. An ADMIN has full access to any virtual host where it
/// has no explicit permission entry. A client that a network rule admits has full access to the
/// virtual host of the rule's namespace, and none to others. So has the user of an identity
/// provider, to those of its role mappings.
public final class MessagingUser implements ClientUser {

    private final Authenticator users;
    private final String vhost;
    private final Resource vhostResource;

    /// Other threads read its name.
    private volatile Principal loginUser;

    /// The revision of the user database that the fields below were read from.
    private long revision = -1;

    /// The current state of the user, or `null` if it was deleted.
    private @Nullable Principal user;

    /// Whether the node has no users.
    private boolean authDisabled;

    /// @param loginUser the user that opened the connection
    MessagingUser(Authenticator users, Principal loginUser, String vhost) {

        this.users = users;
        this.loginUser = loginUser;
        this.vhost = vhost;
        this.vhostResource = Resource.global(ResourceType.VHOST, vhost);
    }

    private @Nullable Principal currentUser() {
        long current = users.revision();
        if (current != revision) {
            revision = current;
            authDisabled = !users.isRequired();
            user = users.refresh(loginUser);
        }
        return user;
    }

    @Override
    public boolean exists() {
        return currentUser() != null;
    }

    /// Returns the error for a connection whose user no longer [#exists].
    String describeRevocation() {
        if (loginUser.external() != null) {
            return "the login of user '%s' has expired or was revoked".formatted(name());
        }
        return loginUser.networkClient() != null
                ? "access without credentials was closed for this network"
                : "user '%s' is deleted".formatted(name());
    }

    /// Continues with the expiry and the groups of newer credentials. Returns false if they are another user's.
    public boolean renew(Principal renewed) {
        if (!renewed.name().equals(name())) {
            return false;
        }
        if (renewed.external() != null) {
            loginUser = renewed.withHome(loginUser.home());
            revision = -1;
        }
        return true;
    }

    @Override
    public @Nullable String home() {
        Principal current = currentUser();
        return current == null || current.home().equals(loginUser.home()) ? loginUser.home() : null;
    }

    @Override
    public boolean canImpersonate() {
        Principal current = currentUser();
        return current != null && current.tags().contains(UserTags.IMPERSONATOR);
    }

    @Override
    public boolean canConnect(TopologyView view) {
        Principal current = currentUser();
        if (current == null
                || !Authorizer.authorize(current, Action.MESSAGE, vhostResource).isAllowed()) {
            return false;
        }
        if (hasFullAccess(view)
                || (current.networkClient() == null
                        && current.external() == null
                        && view.permission(current.name(), vhost) != null)) {
            return true;
        }
        AuditLog.denied(current.name(), "access to " + vhostResource, "no permission");
        return false;
    }

    @Override
    public String name() {
        return loginUser.name();
    }

    @Override
    public boolean canWriteTopics(String namespace) {
        Principal current = currentUser();
        return current != null && Authorizer.topicWriter(current).test(namespace);
    }

    @Override
    public @Nullable String findDenial(
            TopologyView.Operation operation, TopicStreamGuard.Topic topic) {
        Action action = operation == TopologyView.Operation.READ ? Action.READ : Action.WRITE;
        Principal current = currentUser();
        Resource resource = new Resource(ResourceType.TOPIC, topic.namespace(), topic.name());
        return current != null && Authorizer.authorize(current, action, resource).isAllowed()
                ? null
                : resource.toString();
    }

    @Override
    public void auditDenial(String access) {
        AuditLog.denied(loginUser.name(), access, "no permission");
    }

    @Override
    public boolean hasFullAccess(TopologyView view) {
        Principal current = currentUser();
        if (current != null && current.networkClient() != null) {
            return current.hasOpenVhost(vhost);
        }
        if (current != null && current.hasMappedPermissions(vhost)) {
            return true;
        }
        return current != null
                && (authDisabled
                        || (Authorizer.isAllowed(current, Action.BYPASS_ACLS, vhostResource)
                                && view.permission(current.name(), vhost) == null));
    }
}
