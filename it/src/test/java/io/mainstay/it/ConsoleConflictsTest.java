package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the editors of settings keep a change that another user makes while they are open.
@LongTest
@Tag("console")
class ConsoleConflictsTest extends ConsoleFixture {
    private void assertConflict(String button) {
        browser.click(button);
        browser.awaitText("dialog [role=alert]", "meanwhile");
        browser.click("Cancel");
    }

    @Test
    void topicSetting() throws Exception {
        call("PUT", "messaging/topics/orders", "{'partitions':1}");
        open("topics/topics/orders/settings");
        browser.clickByLabel("Edit retention.ms");
        browser.fill("value", "60000");
        call("PUT", "messaging/topics/orders", "{'settings':{'retention.ms':'86400000'}}");
        assertConflict("Save");
        assertThat(get("messaging/topics/orders").at("/settings/retention.ms").asString())
                .isEqualTo("86400000");
    }

    @Test
    void kafkaQuota() throws Exception {
        open("topics/quotas");
        browser.click("Set quota…");
        browser.fill("client", "importer");
        browser.fill("producerByteRate", "1000");
        call("PUT", "messaging/quotas", "{'client':'importer','consumerByteRate':2000}");
        assertConflict("Save");
        assertThat(get("messaging/quotas").at("/items/0/consumerByteRate").asInt()).isEqualTo(2000);
    }

    @Test
    void instanceWeight() throws Exception {
        assertThat(new EurekaTestClient(node.eurekaUrl()).register("ORDERS", "orders-1", 600))
                .isEqualTo(204);
        open("registry/ORDERS");
        browser.click("orders-1");
        browser.click("Change weight…");
        browser.fill("weight", "70");
        call("PUT", "registry/instances/ORDERS/orders-1/weight?value=5", "");
        assertConflict("Change");
        assertThat(get("registry/instances/ORDERS/orders-1").get("weight").asInt()).isEqualTo(5);
    }

    @Test
    void redisSettings() throws Exception {
        open("redis");
        browser.click("Eviction…");
        browser.choose("[name=eviction]", "allkeys-lrm");
        call("PUT", "redis/databases/0", "{'eviction':'volatile-ttl'}");
        assertConflict("Save");

        browser.click("Memory limit…");
        browser.fill("limit", "32");
        call("PUT", "redis/memory", "{'maxBytes':16777216}");
        assertConflict("Save");
        assertThat(get("redis").at("/databases/0/eviction").asString()).isEqualTo("volatile-ttl");
        assertThat(get("redis").get("maxBytes").asInt()).isEqualTo(16 << 20);
    }

    @Test
    void virtualHost() throws Exception {
        call("PUT", "messaging/vhosts/shop", "{'description':'first'}");
        open("admin/vhosts");
        browser.clickByLabel("Edit virtual host shop");
        browser.fill("description", "mine");
        call("PUT", "messaging/vhosts/shop", "{'description':'theirs'}");
        assertConflict("Save");
        assertThat(get("messaging/vhosts/shop").get("description").asString()).isEqualTo("theirs");
    }

    @Test
    void documentConflictShowsTheOtherMetadata() throws Exception {
        String path = "documents/G/app.txt";
        call("PUT", path, "{'content':'main'}");
        open(path);
        browser.click("Edit…");
        browser.fill("description", "mine");
        call("PUT", path, "{'content':'main','description':'theirs'}");
        browser.click("Review");
        browser.awaitText("dialog .banner", "Description is now: theirs");
        browser.click("Cancel");
    }
}
