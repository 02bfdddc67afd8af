package io.mainstay.access.api;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.util.List;

class AuthorizerTest {

    private static final Principal SHOP = new Principal("shop", Role.SERVICE, List.of("team-a"));

    private static Decision decide(Action action, ResourceType type, String namespace) {
        return Authorizer.authorize(SHOP, action, new Resource(type, namespace, "x"));
    }

    @Test
    void aBoundUserIsLimitedToItsNamespaces() {
        assertThat(decide(Action.WRITE, ResourceType.JOB, "team-a")).isEqualTo(Decision.ALLOWED);
        assertThat(decide(Action.WRITE, ResourceType.JOB, "default"))
                .isEqualTo(Decision.DENIED_BY_NAMESPACE);
        assertThat(decide(Action.OPERATE, ResourceType.JOB, "team-a"))
                .isEqualTo(Decision.DENIED_BY_ROLE);
        assertThat(decide(Action.WRITE, ResourceType.LOCK, "default"))
                .isEqualTo(Decision.DENIED_BY_NAMESPACE);
        assertThat(decide(Action.READ, ResourceType.ZNODE, "default"))
                .isEqualTo(Decision.DENIED_BY_NAMESPACE);
        assertThat(decide(Action.WRITE, ResourceType.LOCK, "team-b"))
                .isEqualTo(Decision.DENIED_BY_NAMESPACE);
        assertThat(decide(Action.READ, ResourceType.ZNODE, "team-b"))
                .isEqualTo(Decision.DENIED_BY_NAMESPACE);
    }

    @Test
    void onlyDeniedRequestsAreAuditedAndNamesCannotForgeLines() {
        Logger logger = (Logger) LoggerFactory.getLogger("audit");
        ListAppender<ILoggingEvent> audit = new ListAppender<>();
        audit.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(audit);
        Resource topic = Resource.inDefault(ResourceType.TOPIC, "a\nb");
        try {
            assertThat(Authorizer.isAllowed(SHOP, Action.READ, topic)).isFalse();
            Authorizer.authorize(Principal.ANONYMOUS, Action.READ, topic);
            Authorizer.authorize(SHOP, Action.READ, topic);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(audit);
        }
        assertThat(audit.list).hasSize(1);
        assertThat(audit.list.getFirst().getFormattedMessage())
                .contains("'a?b'", "shop", "Refused");
    }
}
