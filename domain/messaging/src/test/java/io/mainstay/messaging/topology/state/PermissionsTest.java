package io.mainstay.messaging.topology.state;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange.DeletePermission;
import io.mainstay.messaging.api.TopologyChange.DeleteTopicPermission;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutTopicPermission;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.topology.TopologyFixture;

import org.junit.jupiter.api.Test;

class PermissionsTest {

    private final TopologyFixture topology = new TopologyFixture();

    private boolean isPermitted(Operation operation, String resource) {
        return topology.view().isPermitted("ann", VHOST, operation, resource);
    }

    @Test
    void patternsMatchAnywhereInTheName() {
        assertThat(isPermitted(Operation.READ, "q")).isFalse();
        topology.assertApplied(new PutPermission("ann", VHOST, "^ann-", "", ".*"));
        assertThat(isPermitted(Operation.CONFIGURE, "ann-q")).isTrue();
        assertThat(isPermitted(Operation.CONFIGURE, "joann-q")).isFalse();
        assertThat(isPermitted(Operation.WRITE, "q")).isFalse();
        assertThat(isPermitted(Operation.READ, "q")).isTrue();
        assertThat(topology.view().isPermitted("bob", VHOST, Operation.READ, "q")).isFalse();
        assertThat(topology.view().isPermitted("ann", "shop", Operation.READ, "q")).isFalse();
    }

    @Test
    void defaultExchangeIsMatchedAsAmqDefault() {
        topology.assertApplied(new PutPermission("ann", VHOST, "", "", ""));
        assertThat(isPermitted(Operation.WRITE, "")).isFalse();
        topology.assertApplied(new PutPermission("ann", VHOST, "", "^amq\\.default$", ""));
        assertThat(isPermitted(Operation.WRITE, "")).isTrue();
    }

    @Test
    void topicPermissionsRestrictOnlyWhereTheyAreSet() {
        assertThat(canPublish("orders.new")).isTrue();
        topology.assertApplied(
                new PutTopicPermission("ann", VHOST, "e", "^orders\\.", "^{username}\\."));
        assertThat(canPublish("orders.new")).isTrue();
        assertThat(canPublish("bills.new")).isFalse();
        assertThat(topology.view().isTopicPermitted("ann", VHOST, "e", Operation.READ, "ann.x"))
                .isTrue();
        assertThat(topology.view().isTopicPermitted("ann", VHOST, "e", Operation.READ, "bob.x"))
                .isFalse();
        assertThat(topology.view().isTopicPermitted("ann", VHOST, "other", Operation.WRITE, "b"))
                .isTrue();
        topology.assertApplied(new DeleteTopicPermission("ann", VHOST, "e"));
        assertThat(canPublish("bills.new")).isTrue();
    }

    private boolean canPublish(String key) {
        return topology.view().isTopicPermitted("ann", VHOST, "e", Operation.WRITE, key);
    }

    @Test
    void permissionsAreListedReplacedDeletedAndRemovedWithTheirVhost() {
        topology.assertRejected(
                new PutPermission("ann", "shop", ".*", ".*", ".*"),
                MessagingError.NOT_FOUND,
                "vhost 'shop' not found");
        topology.assertApplied(new PutVhost("shop", ""));
        PutPermission all = new PutPermission("ann", "shop", ".*", ".*", ".*");
        assertThat(topology.change(all)).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(all)).isEqualTo(TopologyUpdate.UNCHANGED);
        topology.assertApplied(new PutTopicPermission("ann", "shop", "e", "", ""));
        topology.assertApplied(new PutTopicPermission("ann", "shop", "f", "", ""));
        assertThat(topology.view().permission("ann", "shop")).isNotNull();
        assertThat(topology.change(new DeleteTopicPermission("ann", "shop", "")))
                .isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.view().topicPermissions()).isEmpty();
        assertThat(topology.change(new DeletePermission("ann", "shop")))
                .isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(new DeletePermission("ann", "shop")))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        topology.assertApplied(all);
        topology.assertApplied(new DeleteVhost("shop"));
        assertThat(topology.view().permissions()).isEmpty();
    }

    @Test
    void variablesInTopicPatternsAreSubstitutedLiterally() {
        String user = "a.{b}[c]\\d";
        topology.assertApplied(
                new PutTopicPermission(user, VHOST, "e", "^{username}:{vhost}$", ""));
        assertThat(topology.view().isTopicPermitted(user, VHOST, "e", Operation.WRITE, user + ":/"))
                .isTrue();
        assertThat(
                        topology.view()
                                .isTopicPermitted(
                                        user, VHOST, "e", Operation.WRITE, "ax{b}[c]\\d:/"))
                .isFalse();
    }
}
