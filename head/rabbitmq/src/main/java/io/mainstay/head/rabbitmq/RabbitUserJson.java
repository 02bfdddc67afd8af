package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.HashAlgorithm;
import io.mainstay.access.api.UserSecret;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/// Parses a user from RabbitMQ's JSON format.
final class RabbitUserJson {

    /// The field for a password hash computed by Mainstay.
    static final String MAINSTAY_HASH_FIELD = "mainstay_password_hash";

    private RabbitUserJson() {}

    /// Accepts a list (since RabbitMQ 3.9) or a comma-separated string.
    static List<String> parseTags(RabbitJsonBody body) throws ManagementApiException {
        JsonNode value = body.node("tags");
        if (value == null) {
            // The format of RabbitMQ 2.3 and earlier.
            if (body.node("administrator") != null) {
                return body.bool("administrator", false) ? List.of("administrator") : List.of();
            }
            throw ManagementApiException.badRequest("tags_not_present");
        }
        List<String> tags = new ArrayList<>();
        if (value.isString()) {
            for (String tag : value.stringValue().split(",")) {
                addTag(tags, tag);
            }
        } else if (value.isArray()) {
            for (JsonNode tag : value) {
                if (!tag.isString()) {
                    throw RabbitJsonBody.invalidField("tags", tag, "strings");
                }
                addTag(tags, tag.stringValue());
            }
        } else {
            throw RabbitJsonBody.invalidField(
                    "tags", value, "a list of strings, or a comma-separated string");
        }
        return tags;
    }

    private static void addTag(List<String> tags, String tag) {
        String stripped = tag.strip();
        if (!stripped.isEmpty()) {
            tags.add(stripped);
        }
    }

    /// Parses the password or its hash. If both are missing or empty, no password is accepted for
    /// the user.
    static UserSecret parseSecret(RabbitJsonBody body) throws ManagementApiException {
        String password = body.string("password");
        if (password != null && !password.isEmpty()) {
            return new UserSecret.Password(password);
        }
        String mainstayHash = body.string(MAINSTAY_HASH_FIELD);
        if (mainstayHash != null) {
            return new UserSecret.Hashed(HashAlgorithm.ARGON_2.externalName(), mainstayHash);
        }
        String hash = body.string("password_hash", "");
        if (hash.isEmpty()) {
            return new UserSecret.None();
        }
        String algorithmName = body.string("hashing_algorithm");
        @Nullable HashAlgorithm algorithm =
                algorithmName == null
                        ? HashAlgorithm.detect(hash)
                        : HashAlgorithm.of(algorithmName);
        if (algorithm == null) {
            throw ManagementApiException.badRequest(
                    algorithmName == null
                            ? "cannot detect the algorithm of the password hash"
                            : "hashing_algorithm '%s' is not supported".formatted(algorithmName));
        }
        return new UserSecret.Hashed(algorithm.externalName(), hash);
    }
}
