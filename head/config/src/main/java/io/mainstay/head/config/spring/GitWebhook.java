package io.mainstay.head.config.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.NodeServices;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.head.config.ConfigCall;
import io.mainstay.head.config.ConfigRequestException;
import io.mainstay.head.config.ConfigResponse;
import io.mainstay.head.web.RequestBodyReader;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// `POST /monitor`: polls the Git repository now. The body only takes part in the signature, so a
/// caller cannot choose what is fetched.
///
/// @param services has a [GitSource] once this node mirrors a repository
record GitWebhook(NodeServices services) {

    private static final int MAX_BODY_BYTES = 1 << 20;

    void handle(ConfigCall call) {
        GitSource git =
                services.find(GitSource.class)
                        .orElseThrow(
                                () ->
                                        new ConfigRequestException(
                                                404, "This node has no documents.git.uri"));
        String secret = git.webhookSecret();
        String signature = call.header("X-Hub-Signature-256");
        String token = call.header("X-Gitlab-Token") + call.header("X-Gitee-Token");
        if (secret.isEmpty() || (signature.isEmpty() && token.isEmpty())) {
            call.authenticate(
                    principal -> {
                        call.authorize(
                                principal,
                                new DocumentKey(
                                        git.namespace(), DocumentKey.DEFAULT_GROUP, "application"));
                        RequestBodyReader.read(
                                call.request(), MAX_BODY_BYTES, _ -> accept(call, git));
                    });
            return;
        }
        RequestBodyReader.read(
                call.request(),
                MAX_BODY_BYTES,
                body -> {
                    if (isEqual(token, secret) || isEqual(signature, sign(body, secret))) {
                        accept(call, git);
                    } else {
                        call.rejectLogin(
                                "The signature or token does not match documents.git.webhook-secret");
                    }
                });
    }

    private static void accept(ConfigCall call, GitSource git) {
        git.requestPoll();
        // Config Server lists the applications that it has notified over Spring Cloud Bus.
        call.respond(ConfigResponse.json(List.of()));
    }

    private static boolean isEqual(String given, String expected) {
        return MessageDigest.isEqual(given.getBytes(UTF_8), expected.getBytes(UTF_8));
    }

    private static String sign(byte[] body, String secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), mac.getAlgorithm()));
            return "sha256=" + HexFormat.of().formatHex(mac.doFinal(body));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
