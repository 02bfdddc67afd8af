package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeataBranchTargetTest {

    private static boolean allowsOthers(String target) {
        return SeataBranchTarget.of(target).allowsOtherApplications();
    }

    @Test
    void anotherApplicationEndsOnlyAtBranchesAndTccActionsThatMayBeRemote() {
        assertThat(allowsOthers("seata://AT/shop/db?client=10.0.0.1:5000")).isTrue();
        assertThat(allowsOthers("seata://TCC/+/reserve?client=10.0.0.1:5000")).isTrue();
        assertThat(allowsOthers("seata://TCC/shop/reserve")).as("written by 0.2.0").isTrue();
        assertThat(allowsOthers("seata://TCC/shop/reserve?client=10.0.0.1:5000")).isFalse();
        assertThat(allowsOthers("seata://XA/shop/db")).isFalse();
    }
}
