package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ScramSecret;
import io.mainstay.access.api.UserInfo;
import io.mainstay.common.Result;

import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes and alters the SCRAM credentials of existing users, for Kafka's admin client and
/// `kafka-configs.sh`.
record ScramCalls(AccessControl access) {

    private static final String UNKNOWN_USER =
            "User does not exist; create it with 'mainstay user create'";
    private static final String DUPLICATE_USER = "The request names the user more than once";

    void describe(KafkaCall call) {
        List<UserName> request = call.data(DescribeUserScramCredentialsRequestData.class).users();
        DescribeUserScramCredentialsResponseData response =
                new DescribeUserScramCredentialsResponseData();
        List<String> names =
                request == null || request.isEmpty()
                        ? access.users().stream()
                                .map(UserInfo::name)
                                .filter(name -> !access.scramSecrets(name).isEmpty())
                                .toList()
                        : request.stream().map(UserName::name).toList();
        Set<String> duplicates = duplicates(names.stream());
        for (String name : new LinkedHashSet<>(names)) {
            if (duplicates.contains(name)) {
                response.results()
                        .add(
                                new DescribeUserScramCredentialsResult()
                                        .setUser(name)
                                        .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                                        .setErrorMessage(DUPLICATE_USER));
                continue;
            }
            List<ScramSecret> secrets = access.scramSecrets(name);
            DescribeUserScramCredentialsResult result =
                    new DescribeUserScramCredentialsResult().setUser(name);
            for (ScramSecret secret : secrets) {
                result.credentialInfos()
                        .add(
                                new CredentialInfo()
                                        .setMechanism(
                                                ScramMechanism.forMechanismName(secret.mechanism())
                                                        .type())
                                        .setIterations(secret.iterations()));
            }
            if (secrets.isEmpty()) {
                result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                        .setErrorMessage("User does not exist or has no SCRAM credentials");
            }
            response.results().add(result);
        }
        call.respond(response);
    }

    void alter(KafkaCall call) {
        AlterUserScramCredentialsRequestData request =
                call.data(AlterUserScramCredentialsRequestData.class);
        AlterUserScramCredentialsResponseData response =
                new AlterUserScramCredentialsResponseData();
        Set<String> duplicates =
                duplicates(
                        Stream.concat(
                                request.deletions().stream().map(ScramCredentialDeletion::name),
                                request.upsertions().stream().map(ScramCredentialUpsertion::name)));
        // Run the changes sequentially, since they all add to the response.
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (String name : duplicates) {
            all =
                    all.thenCompose(
                            _ ->
                                    addResult(
                                            response,
                                            name,
                                            Errors.DUPLICATE_RESOURCE,
                                            DUPLICATE_USER));
        }
        for (ScramCredentialDeletion deletion : request.deletions()) {
            if (!duplicates.contains(deletion.name())) {
                all = all.thenCompose(_ -> delete(response, deletion));
            }
        }
        for (ScramCredentialUpsertion upsertion : request.upsertions()) {
            if (!duplicates.contains(upsertion.name())) {
                all = all.thenCompose(_ -> put(response, upsertion));
            }
        }
        all.thenRun(() -> call.respond(response));
    }

    private static Set<String> duplicates(Stream<String> names) {
        Set<String> seen = new HashSet<>();
        return names.filter(name -> !seen.add(name)).collect(Collectors.toSet());
    }

    private CompletableFuture<Void> delete(
            AlterUserScramCredentialsResponseData response, ScramCredentialDeletion deletion) {
        ScramMechanism mechanism = mechanism(deletion.mechanism());
        if (mechanism != null
                && access.scramSecrets(deletion.name()).stream()
                        .noneMatch(
                                secret -> secret.mechanism().equals(mechanism.mechanismName()))) {
            return addResult(
                    response,
                    deletion.name(),
                    Errors.RESOURCE_NOT_FOUND,
                    "The user has no such credential");
        }
        return put(response, deletion.name(), mechanism, null);
    }

    private static @Nullable ScramMechanism mechanism(byte type) {
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            if (mechanism.type() == type) {
                return mechanism;
            }
        }
        return null;
    }

    private CompletableFuture<Void> put(
            AlterUserScramCredentialsResponseData response, ScramCredentialUpsertion upsertion) {
        ScramMechanism mechanism = mechanism(upsertion.mechanism());
        if (upsertion.name().isEmpty()) {
            return addResult(
                    response, "", Errors.UNACCEPTABLE_CREDENTIAL, "The user name is empty");
        }
        if (mechanism == null) {
            return put(response, upsertion.name(), null, null);
        }
        if (upsertion.iterations() < mechanism.minIterations()
                || upsertion.iterations() > mechanism.maxIterations()) {
            return addResult(
                    response,
                    upsertion.name(),
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    "SCRAM-SHA-256 and SCRAM-SHA-512 require 4096 to 16384 iterations");
        }
        try {
            ScramCredential credential =
                    new ScramFormatter(mechanism)
                            .generateCredential(
                                    upsertion.salt(),
                                    upsertion.saltedPassword(),
                                    upsertion.iterations());
            return put(
                    response,
                    upsertion.name(),
                    mechanism,
                    new ScramSecret(
                            mechanism.mechanismName(),
                            credential.iterations(),
                            credential.salt(),
                            credential.storedKey(),
                            credential.serverKey()));
        } catch (GeneralSecurityException e) {
            return addResult(
                    response,
                    upsertion.name(),
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<Void> put(
            AlterUserScramCredentialsResponseData response,
            String name,
            @Nullable ScramMechanism mechanism,
            @Nullable ScramSecret secret) {
        if (mechanism == null) {
            return addResult(
                    response, name, Errors.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        access.putScram(
                name,
                mechanism.mechanismName(),
                secret,
                outcome -> {
                    switch (outcome) {
                        case Result.Applied<Long> _ -> addResult(response, name, Errors.NONE, null);
                        case Result.Rejected<Long> missing
                                when missing.kind() == Result.Kind.NOT_FOUND ->
                                addResult(response, name, Errors.RESOURCE_NOT_FOUND, UNKNOWN_USER);
                        default ->
                                addResult(
                                        response,
                                        name,
                                        Errors.COORDINATOR_NOT_AVAILABLE,
                                        "Users cannot be changed right now; try again");
                    }
                    done.complete(null);
                });
        return done;
    }

    private static CompletableFuture<Void> addResult(
            AlterUserScramCredentialsResponseData response,
            String name,
            Errors error,
            @Nullable String message) {
        List<AlterUserScramCredentialsResult> results = new ArrayList<>(response.results());
        results.add(
                new AlterUserScramCredentialsResult()
                        .setUser(name)
                        .setErrorCode(error.code())
                        .setErrorMessage(message));
        response.setResults(results);
        return CompletableFuture.completedFuture(null);
    }
}
