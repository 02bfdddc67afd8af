package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.ClientPrincipal;

import org.junit.jupiter.api.Test;

class SaslHandlerTest {

    private static String rejection(String user, Role role) {
        return SaslHandler.errorMessage(new AuthResult.Granted(new ClientPrincipal(user, role)));
    }

    @Test
    void remoteGuestIsNotReportedAsUnauthorized() {
        assertThat(rejection("guest", Role.ADMIN))
                .contains("guest")
                .isNotEqualTo(rejection("ann", Role.CLIENT));
    }
}
