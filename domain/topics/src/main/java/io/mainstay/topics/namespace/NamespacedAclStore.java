package io.mainstay.topics.namespace;

import io.mainstay.common.Result;
import io.mainstay.topics.api.AclPattern;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicView;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The ACLs of one namespace.
record NamespacedAclStore(String namespace, AclStore cluster) implements AclStore {

    @Override
    public AclSet current() {
        return cluster.current().in(namespace);
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed) {
        return cluster.change(qualify(added), qualify(removed));
    }

    private List<KafkaAcl> qualify(Collection<KafkaAcl> acls) {
        return acls.stream()
                .map(acl -> acl.withName(StoredNames.of(namespace, acl.name())))
                .toList();
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> open(Collection<AclPattern> patterns) {
        return cluster.open(
                patterns.stream()
                        .map(each -> each.withName(StoredNames.of(namespace, each.name())))
                        .toList());
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> addSources(
            TopicView topic, Collection<String> sources) {
        return cluster.addSources(topic, sources);
    }
}
