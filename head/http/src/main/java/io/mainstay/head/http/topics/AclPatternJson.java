package io.mainstay.head.http.topics;

import io.mainstay.common.QualifiedName;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.topics.api.AclPattern;

import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

import java.util.Locale;

/// Resources that have lost their last ALLOW. The fields are those of [KafkaAclJson].
record AclPatternJson(String resource, String pattern, String name) {

    AclPattern toPattern() throws BadRequestException {
        if (QualifiedName.isReserved(name)) {
            throw new BadRequestException("name", "name must not start with U+0001", "");
        }
        return new AclPattern(
                ResourceType.fromString(resource).code(),
                PatternType.fromString(pattern.toUpperCase(Locale.ROOT)).code(),
                name);
    }
}
