package io.mainstay.head.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Map;

class BranchFlowRecorderTest {

    @Test
    void destinationHasNoCredentialsPathQueryOrRoutingKey() {
        Map.of(
                        "http://ann:secret@stock:80/take/a@b",
                        "http://stock:80",
                        "lb://stock?token=a@b",
                        "lb://stock",
                        "queue://events/order.17",
                        "queue://events/?vhost=lab",
                        "queue:///mail",
                        "queue:///mail?vhost=lab")
                .forEach(
                        (target, expected) ->
                                assertThat(BranchFlowRecorder.destination(target, "lab"))
                                        .isEqualTo(expected));
    }
}
