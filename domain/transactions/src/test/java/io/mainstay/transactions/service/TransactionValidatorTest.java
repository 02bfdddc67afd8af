package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.TransactionLimits;

import org.junit.jupiter.api.Test;

class TransactionValidatorTest {

    @Test
    void onlyRetriesAreRejectedAtTheLimitOfOperatorActions() {
        int max = TransactionLimits.MAX_AUDIT_ENTRIES;
        for (OperatorAction action : OperatorAction.values()) {
            OperatorRequest request = new OperatorRequest(action, "", "ann", "");
            assertThat(TransactionValidator.validate(request, max - 1)).isEmpty();
            assertThat(TransactionValidator.validate(request, max).isPresent())
                    .as(action.name())
                    .isEqualTo(action == OperatorAction.RETRY);
        }
    }
}
