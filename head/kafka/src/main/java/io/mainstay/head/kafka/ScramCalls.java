package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessOutcome;
import io.mainstay.access.api.ScramSecret;
import io.mainstay.access.api.UserInfo;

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

/// Secrets for SCRAM by Kafka's admin client and `kafka-configs.sh`, of users who are there.
record ScramCalls(AccessControl access) {

    private static final String NOBODY = "there is no such user; 'mainstay user add' makes one";
    private static final String REPEATED = "The request names the user more than once";

    void describe(Call call) {
        List<UserName> asked = call.data(DescribeUserScramCredentialsRequestData.class).users();
        DescribeUserScramCredentialsResponseData answer =
                new DescribeUserScramCredentialsResponseData();
        List<String> names =
                asked == null || asked.isEmpty()
                        ? access.users().stream()
                                .map(UserInfo::name)
                                .filter(name -> !access.scramSecrets(name).isEmpty())
                                .toList()
                        : asked.stream().map(UserName::name).toList();
        Set<String> repeated = repeated(names.stream());
        for (String name : new LinkedHashSet<>(names)) {
            if (repeated.contains(name)) {
                answer.results()
                        .add(
                                new DescribeUserScramCredentialsResult()
                                        .setUser(name)
                                        .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                                        .setErrorMessage(REPEATED));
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
                        .setErrorMessage("there is no user with SCRAM of that name");
            }
            answer.results().add(result);
        }
        call.answer(answer);
    }

    void alter(Call call) {
        AlterUserScramCredentialsRequestData asked =
                call.data(AlterUserScramCredentialsRequestData.class);
        AlterUserScramCredentialsResponseData answer = new AlterUserScramCredentialsResponseData();
        Set<String> repeated =
                repeated(
                        Stream.concat(
                                asked.deletions().stream().map(ScramCredentialDeletion::name),
                                asked.upsertions().stream().map(ScramCredentialUpsertion::name)));
        // One after the other, since all of them add to the response.
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (String name : repeated) {
            all = all.thenCompose(_ -> told(answer, name, Errors.DUPLICATE_RESOURCE, REPEATED));
        }
        for (ScramCredentialDeletion gone : asked.deletions()) {
            if (!repeated.contains(gone.name())) {
                all = all.thenCompose(_ -> delete(answer, gone));
            }
        }
        for (ScramCredentialUpsertion wish : asked.upsertions()) {
            if (!repeated.contains(wish.name())) {
                all = all.thenCompose(_ -> put(answer, wish));
            }
        }
        all.thenRun(() -> call.answer(answer));
    }

    private static Set<String> repeated(Stream<String> names) {
        Set<String> seen = new HashSet<>();
        return names.filter(name -> !seen.add(name)).collect(Collectors.toSet());
    }

    private CompletableFuture<Void> delete(
            AlterUserScramCredentialsResponseData answer, ScramCredentialDeletion deletion) {
        ScramMechanism mechanism = mechanism(deletion.mechanism());
        if (mechanism != null
                && access.scramSecrets(deletion.name()).stream()
                        .noneMatch(
                                secret -> secret.mechanism().equals(mechanism.mechanismName()))) {
            return told(
                    answer,
                    deletion.name(),
                    Errors.RESOURCE_NOT_FOUND,
                    "The user has no such credential");
        }
        return put(answer, deletion.name(), mechanism, null);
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
            AlterUserScramCredentialsResponseData answer, ScramCredentialUpsertion wish) {
        ScramMechanism mechanism = mechanism(wish.mechanism());
        if (wish.name().isEmpty()) {
            return told(answer, "", Errors.UNACCEPTABLE_CREDENTIAL, "The user name is empty");
        }
        if (mechanism == null) {
            return put(answer, wish.name(), null, null);
        }
        if (wish.iterations() < mechanism.minIterations()
                || wish.iterations() > mechanism.maxIterations()) {
            return told(
                    answer,
                    wish.name(),
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    "SCRAM-SHA-256 and SCRAM-SHA-512 are known, with 4096 to 16384 iterations");
        }
        try {
            ScramCredential made =
                    new ScramFormatter(mechanism)
                            .generateCredential(
                                    wish.salt(), wish.saltedPassword(), wish.iterations());
            return put(
                    answer,
                    wish.name(),
                    mechanism,
                    new ScramSecret(
                            mechanism.mechanismName(),
                            made.iterations(),
                            made.salt(),
                            made.storedKey(),
                            made.serverKey()));
        } catch (GeneralSecurityException e) {
            return told(
                    answer,
                    wish.name(),
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<Void> put(
            AlterUserScramCredentialsResponseData answer,
            String name,
            @Nullable ScramMechanism mechanism,
            @Nullable ScramSecret secret) {
        if (mechanism == null) {
            return told(answer, name, Errors.UNSUPPORTED_SASL_MECHANISM, "no such mechanism");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        access.putScram(
                name,
                mechanism.mechanismName(),
                secret,
                outcome -> {
                    switch (outcome) {
                        case AccessOutcome.Done _ -> told(answer, name, Errors.NONE, null);
                        case AccessOutcome.NotFound _ ->
                                told(answer, name, Errors.RESOURCE_NOT_FOUND, NOBODY);
                        default ->
                                told(
                                        answer,
                                        name,
                                        Errors.COORDINATOR_NOT_AVAILABLE,
                                        "users cannot be changed now; try again");
                    }
                    done.complete(null);
                });
        return done;
    }

    private static CompletableFuture<Void> told(
            AlterUserScramCredentialsResponseData answer,
            String name,
            Errors error,
            @Nullable String message) {
        List<AlterUserScramCredentialsResult> results = new ArrayList<>(answer.results());
        results.add(
                new AlterUserScramCredentialsResult()
                        .setUser(name)
                        .setErrorCode(error.code())
                        .setErrorMessage(message));
        answer.setResults(results);
        return CompletableFuture.completedFuture(null);
    }
}
