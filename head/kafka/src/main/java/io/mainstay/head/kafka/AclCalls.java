package io.mainstay.head.kafka;

import static java.util.stream.Collectors.joining;

import io.mainstay.access.api.AuditLog;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Handles CreateAcls, DescribeAcls and DeleteAcls, which require the admin role.
/// [KafkaAclAuthorizer] enforces the ACLs.
record AclCalls(AclStore acls) {

    private static final int MAX_AUDITED_ACLS = 10;

    void create(KafkaCall call) {
        CreateAclsResponseData response = new CreateAclsResponseData();
        List<KafkaAcl> added = new ArrayList<>();
        for (AclCreation creation : call.data(CreateAclsRequestData.class).creations()) {
            KafkaAcl acl =
                    new KafkaAcl(
                            creation.resourceType(),
                            creation.resourcePatternType(),
                            creation.resourceName(),
                            creation.principal(),
                            creation.host(),
                            creation.operation(),
                            creation.permissionType());
            String error = acl.validate();
            response.results().add(new AclCreationResult());
            if (error == null) {
                added.add(acl);
            } else {
                response.results()
                        .getLast()
                        .setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage(error);
            }
        }
        acls.change(added, List.of())
                .thenAccept(
                        outcome -> {
                            String problem = outcome.message();
                            audit(call, "Creating", added, problem);
                            if (!problem.isEmpty()) {
                                response.results().stream()
                                        .filter(each -> each.errorCode() == Errors.NONE.code())
                                        .forEach(
                                                each ->
                                                        each.setErrorCode(
                                                                        SettingsErrors.of(
                                                                                        outcome,
                                                                                        Errors
                                                                                                .INVALID_REQUEST)
                                                                                .code())
                                                                .setErrorMessage(problem));
                            }
                            call.respond(response);
                        });
    }

    private static void audit(
            KafkaCall call, String action, Collection<KafkaAcl> acls, String problem) {
        String names =
                acls.stream()
                        .limit(MAX_AUDITED_ACLS)
                        .map(KafkaAcl::toString)
                        .collect(joining(", "));
        AuditLog.log(
                call.context().principal().getName(),
                "%s %d ACLs (%s)".formatted(action, acls.size(), names),
                problem.isEmpty() ? "done" : "not done");
    }

    void describe(KafkaCall call) {
        DescribeAclsRequestData request = call.data(DescribeAclsRequestData.class);
        Filter filter =
                new Filter(
                        request.resourceTypeFilter(),
                        request.resourceNameFilter(),
                        request.patternTypeFilter(),
                        request.principalFilter(),
                        request.hostFilter(),
                        request.operation(),
                        request.permissionType());
        DescribeAclsResponseData response = new DescribeAclsResponseData();
        DescribeAclsResource last = null;
        // The ACLs are sorted by resource.
        for (KafkaAcl acl : acls.current().all()) {
            if (!filter.matches(acl)) {
                continue;
            }
            if (last == null
                    || last.resourceType() != acl.resource()
                    || last.patternType() != acl.pattern()
                    || !last.resourceName().equals(acl.name())) {
                last =
                        new DescribeAclsResource()
                                .setResourceType(acl.resource())
                                .setResourceName(acl.name())
                                .setPatternType(acl.pattern());
                response.resources().add(last);
            }
            last.acls()
                    .add(
                            new AclDescription()
                                    .setPrincipal(acl.principal())
                                    .setHost(acl.host())
                                    .setOperation(acl.operation())
                                    .setPermissionType(acl.permission()));
        }
        call.respond(response);
    }

    void delete(KafkaCall call) {
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        Set<KafkaAcl> removed = new TreeSet<>();
        for (DeleteAclsFilter request : call.data(DeleteAclsRequestData.class).filters()) {
            Filter filter =
                    new Filter(
                            request.resourceTypeFilter(),
                            request.resourceNameFilter(),
                            request.patternTypeFilter(),
                            request.principalFilter(),
                            request.hostFilter(),
                            request.operation(),
                            request.permissionType());
            DeleteAclsFilterResult result = new DeleteAclsFilterResult();
            if (filter.hasUnknownCode()) {
                response.filterResults()
                        .add(
                                result.setErrorCode(Errors.INVALID_REQUEST.code())
                                        .setErrorMessage(
                                                "The filter has an unknown type or operation"));
                continue;
            }
            for (KafkaAcl acl : acls.current().all()) {
                if (filter.matches(acl)) {
                    removed.add(acl);
                    result.matchingAcls()
                            .add(
                                    new DeleteAclsMatchingAcl()
                                            .setResourceType(acl.resource())
                                            .setResourceName(acl.name())
                                            .setPatternType(acl.pattern())
                                            .setPrincipal(acl.principal())
                                            .setHost(acl.host())
                                            .setOperation(acl.operation())
                                            .setPermissionType(acl.permission()));
                }
            }
            response.filterResults().add(result);
        }
        acls.change(List.of(), removed)
                .thenAccept(
                        outcome -> {
                            String problem = outcome.message();
                            audit(call, "Deleting", removed, problem);
                            if (!problem.isEmpty()) {
                                response.filterResults()
                                        .forEach(
                                                each ->
                                                        each.setErrorCode(
                                                                        SettingsErrors.of(
                                                                                        outcome,
                                                                                        Errors
                                                                                                .INVALID_REQUEST)
                                                                                .code())
                                                                .setErrorMessage(problem)
                                                                .setMatchingAcls(List.of()));
                            }
                            call.respond(response);
                        });
    }

    /// An ACL filter. A `null` name or an `ANY` code matches everything.
    private record Filter(
            byte resource,
            @Nullable String name,
            byte pattern,
            @Nullable String principal,
            @Nullable String host,
            byte operation,
            byte permission) {

        private static final byte ANY = AclOperation.ANY.code();

        boolean hasUnknownCode() {
            return ResourceType.fromCode(resource).isUnknown()
                    || PatternType.fromCode(pattern).isUnknown()
                    || AclOperation.fromCode(operation).isUnknown()
                    || AclPermissionType.fromCode(permission).isUnknown();
        }

        boolean matches(KafkaAcl acl) {
            return (resource == ANY || resource == acl.resource())
                    && matchesName(acl)
                    && (principal == null || principal.equals(acl.principal()))
                    && (host == null || host.equals(acl.host()))
                    && (operation == ANY || operation == acl.operation())
                    && (permission == AclPermissionType.ANY.code()
                            || permission == acl.permission());
        }

        private boolean matchesName(KafkaAcl acl) {
            if (pattern == PatternType.MATCH.code()) {
                return name == null || acl.matchesResource(acl.resource(), name);
            }
            return (pattern == PatternType.ANY.code() || pattern == acl.pattern())
                    && (name == null || name.equals(acl.name()));
        }
    }
}
