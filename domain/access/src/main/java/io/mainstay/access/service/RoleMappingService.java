package io.mainstay.access.service;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.api.RoleMappings;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Validates and proposes the changes of [RoleMappings].
record RoleMappingService(LoginStore store) implements RoleMappings {

    @Override
    public List<RoleMapping> all() {
        return store.view().mappings().values().stream()
                .sorted(Comparator.comparing(RoleMapping::subject))
                .toList();
    }

    @Override
    public @Nullable RoleMapping find(String subject) {
        return store.view().mappings().get(normalize(subject));
    }

    private static String normalize(String subject) {
        return SubjectKind.of(subject) instanceof SubjectKind kind
                ? kind.qualify(kind.unqualify(subject))
                : subject;
    }

    @Override
    public void put(WriteCondition condition, RoleMapping given, Consumer<Result<Long>> done) {
        RoleMapping mapping =
                new RoleMapping(
                        normalize(given.subject()),
                        given.role(),
                        given.namespaces().stream().sorted().distinct().toList(),
                        given.home(),
                        given.vhosts().stream().sorted().distinct().toList());
        if (findProblem(mapping) instanceof String problem) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, problem));
        } else if (AccessService.validateNamespaces(mapping.namespaces(), done)) {
            store.write(new LoginCommand.PutMapping(condition, mapping), done);
        }
    }

    private @Nullable String findProblem(RoleMapping mapping) {
        String home = mapping.effectiveHome();
        if (SubjectKind.of(mapping.subject()) == null
                || !AccessLimits.isValidRabbitName(mapping.subject())) {
            return "the subject must be oidc:GROUP, ldap:GROUP or client:ID, of "
                    + AccessLimits.RABBIT_NAME_RULE;
        }
        if (mapping.role() == Role.ADMIN
                && !(mapping.namespaces().isEmpty() && mapping.vhosts().isEmpty())) {
            return "an ADMIN cannot be restricted to namespaces or virtual hosts";
        }
        if (mapping.vhosts().size() > AccessLimits.MAX_NAMESPACES_PER_USER
                || !mapping.vhosts().stream().allMatch(AccessLimits::isValidRabbitName)) {
            return "a role mapping can have at most %d virtual hosts, each of %s"
                    .formatted(AccessLimits.MAX_NAMESPACES_PER_USER, AccessLimits.RABBIT_NAME_RULE);
        }
        if (!mapping.namespaces().isEmpty() && !mapping.namespaces().contains(home)) {
            return "home '%s' is not one of the namespaces".formatted(home);
        }
        return store.hasNamespace(home) ? null : "namespace '%s' does not exist".formatted(home);
    }

    @Override
    public void remove(String subject, Consumer<Result<Long>> done) {
        store.write(new LoginCommand.RemoveMapping(normalize(subject)), done);
    }
}
