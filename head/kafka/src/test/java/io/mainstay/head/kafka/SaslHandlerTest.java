package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;

import org.junit.jupiter.api.Test;

class SaslHandlerTest {

    private static String rejection(String user, Role role) {
        return SaslHandler.rejectionReason(new Principal(user, role));
    }

    @Test
    void remoteGuestIsNotReportedAsUnauthorized() {
        assertThat(rejection("guest", Role.ADMIN))
                .contains("guest")
                .isNotEqualTo(rejection("ann", Role.CLIENT));
    }
}
