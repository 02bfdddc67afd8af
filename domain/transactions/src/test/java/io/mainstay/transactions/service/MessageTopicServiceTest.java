package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.MessageTopic;
import io.mainstay.transactions.api.MessageTopic.Subscriber;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;

import org.junit.jupiter.api.Test;

import java.util.List;

class MessageTopicServiceTest {

    private static final List<MessageTopic> TOPICS =
            List.of(
                    new MessageTopic(
                            "paid",
                            2,
                            List.of(
                                    new Subscriber("http://a/paid", ""),
                                    new Subscriber("http://b/paid", ""))),
                    new MessageTopic("empty", 3, List.of()));

    private static TransactionBranch step(String id, String target, Integer... after) {
        return new TransactionBranch(
                id, "{}", List.of(after), BranchLeg.to(target), BranchLeg.to(""));
    }

    private static TransactionDraft message(TransactionBranch... steps) {
        return new TransactionDraft(
                "gid",
                TransactionMode.MESSAGE,
                TransactionPolicy.DEFAULT,
                "",
                "",
                "",
                List.of(steps));
    }

    @Test
    void eachSubscriberBecomesABranchAndLaterStepsWaitForAll() {
        TransactionDraft whole =
                MessageTopicService.withSubscribers(
                        message(
                                step("01", "http://first"),
                                step("02", "topic://paid", 0),
                                step("03", "http://last", 1)),
                        TOPICS);
        assertThat(whole)
                .isEqualTo(
                        message(
                                step("01", "http://first"),
                                step("02-01", "http://a/paid", 0),
                                step("02-02", "http://b/paid", 0),
                                step("03", "http://last", 1, 2)));
    }

    @Test
    void payloadIsConvertedForEachSubscriber() {
        List<MessageTopic> both =
                List.of(
                        new MessageTopic(
                                "paid",
                                2,
                                List.of(
                                        new Subscriber("grpc://a/shop.Stock/Paid", ""),
                                        new Subscriber("http://b/paid", ""))));
        for (TransactionBranch sent :
                List.of(
                        new TransactionBranch(
                                "1",
                                "7 ä",
                                List.of(),
                                BranchLeg.to("topic://paid"),
                                BranchLeg.to("")),
                        new TransactionBranch(
                                "1",
                                "NyDDpA==",
                                List.of(),
                                BranchLeg.to("topic+bytes://paid"),
                                BranchLeg.to("")))) {
            assertThat(MessageTopicService.withSubscribers(message(sent), both).branches())
                    .extracting(TransactionBranch::payload)
                    .containsExactly("NyDDpA==", "7 ä");
        }
        TransactionBranch binary =
                new TransactionBranch(
                        "1",
                        "yAE=",
                        List.of(),
                        BranchLeg.to("topic+bytes://paid"),
                        BranchLeg.to(""));
        assertThatThrownBy(() -> MessageTopicService.withSubscribers(message(binary), both))
                .hasMessageContaining("http://b/paid does not accept binary payloads");
    }

    @Test
    void topicWithoutSubscribersIsRejected() {
        for (String name : List.of("empty", "nobody")) {
            assertThatThrownBy(
                            () ->
                                    MessageTopicService.withSubscribers(
                                            message(step("01", "topic://" + name)), TOPICS))
                    .hasMessage("The topic %s has no subscribers.".formatted(name));
        }
    }
}
