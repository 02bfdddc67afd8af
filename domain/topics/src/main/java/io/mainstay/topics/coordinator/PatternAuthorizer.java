package io.mainstay.topics.coordinator;

import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/// Tells Kafka's coordinator which topics a subscription by pattern may match. That is the only
/// question that the coordinator has for its authorizer, and the request's [Context] answers it.
final class PatternAuthorizer implements Authorizer {

    static Plugin<Authorizer> plugin() {
        // The metrics are used only for a plugin that registers some.
        return Plugin.wrapInstance(new PatternAuthorizer(), null, "authorizer.class.name");
    }

    /// A request context that also knows the topics that the sender may describe.
    record Context(AuthorizableRequestContext request, Predicate<String> isVisible)
            implements AuthorizableRequestContext {

        @Override
        public String listenerName() {
            return request.listenerName();
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return request.securityProtocol();
        }

        @Override
        public KafkaPrincipal principal() {
            return request.principal();
        }

        @Override
        public InetAddress clientAddress() {
            return request.clientAddress();
        }

        @Override
        public int requestType() {
            return request.requestType();
        }

        @Override
        public int requestVersion() {
            return request.requestVersion();
        }

        @Override
        public String clientId() {
            return request.clientId();
        }

        @Override
        public int correlationId() {
            return request.correlationId();
        }
    }

    @Override
    public List<AuthorizationResult> authorize(
            AuthorizableRequestContext context, List<Action> actions) {
        Predicate<String> isVisible =
                context instanceof Context known ? known.isVisible() : _ -> true;
        return actions.stream()
                .map(
                        action ->
                                isVisible.test(action.resourcePattern().name())
                                        ? AuthorizationResult.ALLOWED
                                        : AuthorizationResult.DENIED)
                .toList();
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return Map.of();
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> acls) {
        throw new UnsupportedOperationException("AclStore stores the ACLs");
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        throw new UnsupportedOperationException("AclStore stores the ACLs");
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        throw new UnsupportedOperationException("AclStore stores the ACLs");
    }

    @Override
    public void configure(Map<String, ?> settings) {
        // There are no settings.
    }

    @Override
    public void close() {
        // There are no resources.
    }
}
