package io.mainstay.gateway.match;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.TestRequests;
import io.mainstay.gateway.plan.Clause;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class PredicateFactoryTest {

    @ParameterizedTest
    @ValueSource(strings = {"Header=X-There", "Header=X-There, .*"})
    void headerWithoutAValueDoesNotMatch(String clause) throws Exception {
        RoutePredicate predicate = PredicateFactory.of(Clause.of(clause));
        for (String empty : List.of("", ",", "\"\"")) {
            assertThat(predicate.test(TestRequests.of("GET", "/", "X-There", empty))).isFalse();
            assertThat(
                            predicate.test(
                                    TestRequests.of("GET", "/", "X-There", empty, "X-There", "a")))
                    .isTrue();
        }
    }
}
