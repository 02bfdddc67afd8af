package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.MessageTopic;
import io.mainstay.transactions.api.MessageTopic.Subscriber;
import io.mainstay.transactions.api.MessageTopics;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.topic.command.MessageTopicCommand;
import io.mainstay.transactions.topic.state.MessageTopicMachine;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Stores the topics of all namespaces in [MessageTopicMachine], under [QualifiedName]s.
/// Also expands a message to a topic into one branch per subscriber.
final class MessageTopicService {

    private static final String PREFIX = MessageTopics.SCHEME + "://";
    private static final String BYTES_PREFIX = MessageTopics.BYTES_SCHEME + "://";

    private static final int GROUP = GroupKind.DATA.id(1);

    private final ReplicatedService<MessageTopicMachine, TableReply> table =
            ReplicatedService.builder(
                            MachineId.MESSAGE_TOPICS,
                            group -> group.id() == GROUP,
                            _ -> new MessageTopicMachine())
                    .replies(TableReply.CODEC)
                    .query(TransactionQueries.TOPICS)
                    .query(TransactionQueries.ALL_TOPICS)
                    .build();
    private final BranchCallerRegistry callers;

    MessageTopicService(BranchCallerRegistry callers) {
        this.callers = callers;
    }

    ReplicatedService<?, ?> service() {
        return table;
    }

    private void submit(
            MessageTopicCommand command, boolean freesSpace, Consumer<Result<Result.Empty>> done) {
        table.write(
                GROUP,
                EncodedCommand.of(MessageTopicCommand.CODEC, command, freesSpace),
                result ->
                        done.accept(
                                result.flatMap(
                                        reply -> reply.toResult("Topic or subscriber not found"))));
    }

    void subscribe(
            String topic, String address, String remark, Consumer<Result<Result.Empty>> done) {
        Optional<String> problem =
                validateSubscription(QualifiedName.nameOf(topic), address, remark);
        if (problem.isPresent()) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, problem.get()));
        } else {
            submit(
                    new MessageTopicCommand.Subscribe(topic, new Subscriber(address, remark)),
                    false,
                    done);
        }
    }

    private Optional<String> validateSubscription(String topic, String address, String remark) {
        if (!TransactionLimits.isValidGid(topic) || topic.contains("/")) {
            return Optional.of(
                    "Invalid topic name: it must have 1 to %d characters, without spaces or slashes"
                            .formatted(TransactionLimits.MAX_GID_LENGTH));
        }
        if (address.isEmpty() || address.length() > TransactionLimits.MAX_TARGET_LENGTH) {
            return Optional.of(
                    "Invalid subscriber address: it must have 1 to %d characters"
                            .formatted(TransactionLimits.MAX_TARGET_LENGTH));
        }
        return remark.length() > MessageTopics.MAX_REMARK_LENGTH
                ? Optional.of(
                        "Remark is too long: the limit is %d characters"
                                .formatted(MessageTopics.MAX_REMARK_LENGTH))
                : callers.validateTarget(address);
    }

    void unsubscribe(String topic, String address, Consumer<Result<Result.Empty>> done) {
        submit(new MessageTopicCommand.Unsubscribe(topic, address), true, done);
    }

    void delete(String topic, Consumer<Result<Result.Empty>> done) {
        submit(new MessageTopicCommand.Delete(topic), true, done);
    }

    private static MessageTopic toClient(MessageTopic stored) {
        return new MessageTopic(
                QualifiedName.nameOf(stored.name()), stored.version(), stored.subscribers());
    }

    /// Returns the topics of one namespace, under the names that its clients use.
    MessageTopics in(String namespace) {
        return new MessageTopics() {
            @Override
            public CompletableFuture<List<MessageTopic>> all() {
                return table.read(GROUP, TransactionQueries.ALL_TOPICS, namespace)
                        .thenApply(
                                topics ->
                                        topics.stream()
                                                .map(MessageTopicService::toClient)
                                                .toList());
            }

            @Override
            public void subscribe(
                    String topic,
                    String address,
                    String remark,
                    Consumer<Result<Result.Empty>> done) {
                MessageTopicService.this.subscribe(
                        StoredNames.of(namespace, topic), address, remark, done);
            }

            @Override
            public void unsubscribe(
                    String topic, String address, Consumer<Result<Result.Empty>> done) {
                MessageTopicService.this.unsubscribe(
                        StoredNames.of(namespace, topic), address, done);
            }

            @Override
            public void delete(String topic, Consumer<Result<Result.Empty>> done) {
                MessageTopicService.this.delete(StoredNames.of(namespace, topic), done);
            }
        };
    }

    private static boolean isTopic(TransactionBranch branch) {
        return branch.forward().target().startsWith(PREFIX) || isBinaryTopic(branch);
    }

    private static boolean isBinaryTopic(TransactionBranch branch) {
        return branch.forward().target().startsWith(BYTES_PREFIX);
    }

    static boolean hasTopics(TransactionDraft draft) {
        return draft.mode() == TransactionMode.MESSAGE
                && draft.branches().stream().anyMatch(MessageTopicService::isTopic);
    }

    /// Replaces each topic in the draft with its subscribers' addresses, or rejects the draft if
    /// that fails.
    void resolve(
            TransactionDraft draft,
            Consumer<TransactionDraft> onResolved,
            Consumer<Result<GlobalTransaction>> onRejected) {
        List<String> names =
                draft.branches().stream()
                        .filter(MessageTopicService::isTopic)
                        .map(
                                branch ->
                                        StoredNames.of(
                                                QualifiedName.namespaceOf(draft.gid()),
                                                nameOf(branch.forward().target())))
                        .toList();
        table.read(
                GROUP,
                TransactionQueries.TOPICS,
                names,
                result -> {
                    if (!(result instanceof Result.Applied<List<MessageTopic>>(var topics))) {
                        onRejected.accept(
                                new Result.Rejected<>(Result.Kind.UNAVAILABLE, result.message()));
                        return;
                    }
                    TransactionDraft expanded;
                    try {
                        expanded =
                                withSubscribers(
                                        draft,
                                        topics.stream()
                                                .map(MessageTopicService::toClient)
                                                .toList());
                    } catch (IllegalArgumentException invalid) {
                        onRejected.accept(
                                new Result.Rejected<>(
                                        Result.Kind.INVALID, String.valueOf(invalid.getMessage())));
                        return;
                    }
                    onResolved.accept(expanded);
                });
    }

    private static String nameOf(String target) {
        return target.substring(target.indexOf("://") + "://".length());
    }

    /// Expands each topic step. The subscribers are called in parallel, and later steps wait for
    /// all of them.
    ///
    /// @throws IllegalArgumentException with a message for the client, if a topic has no
    ///     subscribers
    static TransactionDraft withSubscribers(TransactionDraft draft, List<MessageTopic> topics) {
        List<List<Integer>> indexesByStep = new ArrayList<>();
        List<TransactionBranch> all = new ArrayList<>();
        for (TransactionBranch branch : draft.branches()) {
            List<String> addresses =
                    isTopic(branch)
                            ? subscribers(branch.forward().target(), topics)
                            : List.of(branch.forward().target());
            List<Integer> predecessors =
                    branch.predecessors().stream()
                            .flatMap(index -> indexesByStep.get(index).stream())
                            .toList();
            List<Integer> indexes = new ArrayList<>();
            for (String address : addresses) {
                indexes.add(all.size());
                all.add(
                        new TransactionBranch(
                                addresses.size() == 1
                                        ? branch.id()
                                        : "%s-%02d".formatted(branch.id(), indexes.size()),
                                isTopic(branch) ? payload(branch, address) : branch.payload(),
                                predecessors,
                                BranchLeg.to(address),
                                branch.backward()));
            }
            indexesByStep.add(indexes);
        }
        return draft.withBranches(all);
    }

    /// Converts the payload to the type that the subscriber accepts, binary or string.
    private static String payload(TransactionBranch topic, String address) {
        boolean acceptsBytes = TransactionBranch.acceptsBytes(address);
        if (isBinaryTopic(topic) == acceptsBytes) {
            return topic.payload();
        }
        if (acceptsBytes) {
            return Base64.getEncoder()
                    .encodeToString(topic.payload().getBytes(StandardCharsets.UTF_8));
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(Base64.getDecoder().decode(topic.payload())))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            throw new IllegalArgumentException(
                    "The message is not valid UTF-8, and subscriber %s does not accept binary payloads."
                            .formatted(address),
                    notUtf8);
        }
    }

    private static List<String> subscribers(String target, List<MessageTopic> topics) {
        String name = nameOf(target);
        List<String> addresses =
                topics.stream()
                        .filter(topic -> topic.name().equals(name))
                        .flatMap(topic -> topic.subscribers().stream())
                        .map(Subscriber::address)
                        .toList();
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("The topic %s has no subscribers.".formatted(name));
        }
        return addresses;
    }
}
