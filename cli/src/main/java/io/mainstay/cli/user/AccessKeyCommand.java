package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.SecretFileReader;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Map;

/// Base class for commands that manage access keys.
abstract class AccessKeyCommand extends UserAdminCommand {

    static final String KEYS_PATH = "/access-keys";

    static String keyPath(String id) {
        return KEYS_PATH + "/" + AdminClient.encodeSegment(id);
    }

    Map<String, String> requestBody(String user, @Nullable Path secretFile) {
        if (secretFile == null) {
            rejectQuiet("secret", "");
            return Map.of("user", user);
        }
        return Map.of("user", user, "secret", SecretFileReader.read(secretFile));
    }
}
