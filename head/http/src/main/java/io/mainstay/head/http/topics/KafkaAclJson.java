package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.topics.api.KafkaAcl;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

import java.util.Locale;

/// A Kafka ACL. Its codes appear as Kafka's names, in lower case.
record KafkaAclJson(
        String resource,
        String pattern,
        String name,
        String principal,
        String host,
        String operation,
        String permission) {

    static KafkaAclJson of(KafkaAcl acl) {
        return new KafkaAclJson(
                nameOf(ResourceType.fromCode(acl.resource())),
                nameOf(PatternType.fromCode(acl.pattern())),
                acl.name(),
                acl.principal(),
                acl.host(),
                nameOf(AclOperation.fromCode(acl.operation())),
                nameOf(AclPermissionType.fromCode(acl.permission())));
    }

    private static String nameOf(Enum<?> code) {
        return code.name().toLowerCase(Locale.ROOT);
    }

    static KafkaAcl parse(JsonRequestBody body) throws BadRequestException {
        KafkaAcl acl =
                new KafkaAcl(
                        ResourceType.fromString(body.requiredString("resource")).code(),
                        PatternType.fromString(
                                        body.requiredString("pattern").toUpperCase(Locale.ROOT))
                                .code(),
                        body.string("name", ""),
                        body.string("principal", ""),
                        body.string("host", ""),
                        AclOperation.fromString(body.requiredString("operation")).code(),
                        AclPermissionType.fromString(body.requiredString("permission")).code());
        body.rejectUnknownFields();
        String error = acl.validate();
        if (error != null) {
            throw new BadRequestException("acl", error, "");
        }
        return acl;
    }

    String searchText() {
        return name + " " + principal;
    }
}
