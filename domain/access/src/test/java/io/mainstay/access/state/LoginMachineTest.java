package io.mainstay.access.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.common.Result;

import org.junit.jupiter.api.Test;

import java.util.List;

class LoginMachineTest {
    private final LoginMachine machine = new LoginMachine();
    private long offset;

    private Result<Long> apply(LoginCommand command) {
        Result<Long> result = machine.apply(++offset, 0, command).reply();
        machine.publish(offset);
        return result;
    }

    private Result<Long> renew(StoredLogin login) {
        return apply(new LoginCommand.ReplaceLogin(login.id(), 0, login));
    }

    private static StoredLogin session(String id, String user, long endsAtMs, String... groups) {
        return new StoredLogin(id, user, "", List.of(groups), "token", 0, endsAtMs, endsAtMs, 0);
    }

    @Test
    void renewalDoesNotRestoreASessionThatHasEnded() {
        apply(new LoginCommand.PutLogin(session("a", "oidc:ann", 1)));
        apply(new LoginCommand.RemoveLogin("a"));

        assertThat(renew(session("a", "oidc:ann", 2)).isApplied()).isFalse();
        assertThat(machine.view().logins().isEmpty()).isTrue();
        assertThat(machine.heapBytes()).isZero();
    }

    @Test
    void leaderWithAStaleViewCanNeitherClaimNorRemoveALogin() {
        StoredLogin stale = session("a", "oidc:ann", 1);
        apply(new LoginCommand.PutLogin(stale));
        renew(stale.withRecheckAtMs(5));

        assertThat(renew(stale.withRecheckAtMs(7)).isApplied()).isFalse();
        assertThat(apply(new LoginCommand.ReplaceLogin("a", 0, null)).isApplied()).isFalse();
        assertThat(machine.view().logins().values())
                .extracting(StoredLogin::recheckAtMs)
                .containsExactly(5L);
    }

    @Test
    void renewalKeepsAConcurrentExtension() {
        apply(new LoginCommand.PutLogin(session("ldap:ann", "ldap:ann", 1)));
        apply(new LoginCommand.ExtendLogin("ldap:ann", 9));
        renew(session("ldap:ann", "ldap:ann", 1));

        assertThat(machine.view().logins().values())
                .extracting(StoredLogin::endsAtMs)
                .containsExactly(9L);
    }

    @Test
    void onlyAChangeOfAccessRaisesTheRevision() {
        apply(new LoginCommand.PutLogin(session("a", "oidc:ann", 1, "oidc:ops")));
        renew(session("a", "oidc:ann", 2, "oidc:ops"));
        assertThat(machine.view().revision()).isZero();

        renew(session("a", "oidc:ann", 3, "oidc:dev"));
        assertThat(machine.view().revision()).isEqualTo(offset);
    }

    @Test
    void userWithTooManySessionsLosesOnlyItsOwnOldest() {
        apply(new LoginCommand.PutLogin(session("other", "oidc:bob", 0)));
        for (int i = 1; i <= LoginMachine.MAX_SESSIONS_PER_USER + 1; i++) {
            apply(new LoginCommand.PutLogin(session("s" + i, "oidc:ann", i)));
        }

        assertThat(machine.view().logins().keys())
                .hasSize(LoginMachine.MAX_SESSIONS_PER_USER + 1)
                .contains("other", "s2")
                .doesNotContain("s1");
    }

    @Test
    void fullStoreRejectsOnlyNewLogins() {
        for (int i = 0; i < LoginMachine.MAX_LOGINS; i++) {
            apply(new LoginCommand.PutLogin(session("ldap:" + i, "ldap:" + i, 1)));
        }
        LoginCommand another = new LoginCommand.PutLogin(session("new", "oidc:ann", 1));

        assertThat(apply(another).message()).contains("limit of 20000 sessions and LDAP users");
        assertThat(apply(new LoginCommand.PutLogin(session("ldap:1", "ldap:1", 2))).isApplied())
                .isTrue();
        apply(new LoginCommand.RemoveLogin("ldap:0"));
        assertThat(apply(another).isApplied()).isTrue();
    }
}
