package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.GetResponse;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Checks that an action of the console hits what the page shows, loses nothing, and reports its real outcome.
@LongTest
@Tag("console")
class ConsoleActionsTest extends ConsoleFixture {
    private static final String JOB = "{'schedule':'%s','target':'%s'}";

    @Test
    void linksAndDialogsNameTheNamespace() throws Exception {
        call("PUT", "namespaces/shop", "{}");
        call("PUT", "messaging/topics/same", "{'partitions':1}");
        call("PUT", "messaging/topics/same?namespace=shop", "{'partitions':7}");
        open("topics?namespace=shop");
        browser.awaitText("[data-label=partitions]", "7");
        String link = (String) browser.script("return document.querySelector('tbody .row').href");

        browser.navigate("about:blank");
        browser.navigate(link);
        browser.click("Delete…");
        browser.awaitText("dialog .scope", "shop");
        browser.click("Delete");
        browser.awaitText("No topics.");
        assertThat(get("messaging/topics/same").get("partitions")).hasSize(1);

        browser.navigate("about:blank");
        open("topics");
        browser.awaitText("tbody", "same");
        assertThat((String) browser.script("return document.querySelector('tbody .row').href"))
                .endsWith("namespace=default");
    }

    @Test
    void deadLettersReturnToTheirOrigins() throws Exception {
        channel.queueDeclare("dead", true, false, false, null);
        for (String queue : List.of("mail", "bill")) {
            channel.queueDeclare(
                    queue,
                    true,
                    false,
                    false,
                    Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
            channel.queueBind(queue, "amq.topic", queue + ".#");
        }
        for (String key : List.of("mail.1", "bill.1", "mail.2")) {
            publish("amq.topic", key, Map.of(), "to " + key);
            channel.basicReject(
                    channel.basicGet(key.substring(0, 4), false).getEnvelope().getDeliveryTag(),
                    false);
        }
        open("queues/%2F/dead");
        browser.awaitText(".tiles > div", "Ready\n3");
        peekAndOpen("to bill.1");
        browser.awaitText(".messages .tag", "dead letter: rejected in bill");
        browser.click("Move this message…");
        browser.awaitText("dialog", "The queues include bill.");
        browser.saveScreenshots("move-message");
        submit("Move");
        browser.awaitNoText(".messages", "to bill.1");
        GetResponse returned = channel.basicGet("bill", true);
        assertThat(returned.getEnvelope().getRoutingKey()).isEqualTo("bill.1");
        assertThat(channel.messageCount("mail")).isZero();

        browser.click("Move messages…");
        browser.click("Move");
        browser.awaitText("2 messages returned.");
        assertThat(channel.messageCount("mail")).isEqualTo(2);
    }

    @Test
    void moveStopsAtTheLengthLimitOfItsTarget() throws Exception {
        channel.queueDeclare("four", true, false, false, null);
        channel.queueDeclare("small", true, false, false, Map.of("x-max-length", 1));
        for (int i = 0; i < 4; i++) {
            publish("", "four", Map.of(), "m" + i);
        }
        open("queues/%2F/four");
        browser.click("Move messages…");
        browser.fill("target", "small");
        browser.click("Move");
        browser.awaitText("dialog [role=alert]", "1 message moved before the move stopped");
        Conditions.await(
                "the other messages",
                Duration.ofMinutes(1),
                () -> channel.messageCount("four") == 3);
    }

    @Test
    void missingDeadLetterExchangeIsFlagged() throws Exception {
        channel.queueDeclare("lossy", true, false, false, Map.of("x-dead-letter-exchange", "dlx"));
        open("queues/%2F/lossy");
        browser.awaitText(".banner", "dlx does not exist");
        browser.click("Edit limits…");
        browser.fill("dead-letter-exchange", "amq.fanout");
        browser.click("Create");
        browser.awaitText("dialog [role=alert]", "takes precedence");
        browser.click("Cancel");

        channel.exchangeDeclare("dlx", "fanout", true);
        browser.awaitText(".banner", "has no binding");
        open("exchanges/%2F/dlx");
        browser.click("Delete…");
        browser.awaitText("dialog .banner", "lossy");
    }

    @Test
    void deadLetterKeyWithoutARouteIsFlagged() throws Exception {
        channel.exchangeDeclare("keyed", "direct", true);
        channel.queueDeclare("keyed.dead", true, false, false, null);
        channel.queueBind("keyed.dead", "keyed", "right");
        channel.queueDeclare(
                "typo",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "keyed", "x-dead-letter-routing-key", "wrong"));
        open("queues/%2F/typo");
        browser.awaitText(".banner", "wrong matches no binding");
        channel.queueBind("keyed.dead", "keyed", "wrong");
        browser.awaitNoText("main", "matches no binding");

        open("queues/%2F/keyed.dead");
        browser.awaitText("h1", "keyed.dead");
        browser.click("Delete…");
        browser.awaitText("dialog .banner", "typo");
    }

    @Test
    void limitsNameWhatTheyRemoveAndWhenTheyDoNotApply() throws Exception {
        channel.queueDeclare("limited", true, false, false, null);
        for (int i = 0; i < 5; i++) {
            publish("", "limited", Map.of(), "m" + i);
        }
        open("queues/%2F/limited");
        browser.awaitText(".tiles > div", "Ready\n5");
        browser.click("Edit limits…");
        browser.fill("max-length", "2");
        browser.awaitText("dialog .banner", "removes 3 ready messages");
        submit("Create");
        browser.awaitText(".tiles > div", "Ready\n2");
        browser.awaitNoText("main", "does not apply");

        channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
        open("queues/%2F/log");
        browser.awaitText("h1", "log");
        browser.click("Edit limits…");
        browser.fill("max-length", "2");
        submit("Create");
        browser.awaitText("main", "does not apply to this queue");
    }

    @Test
    void jobKeepsItsLastRunDetectsConflictsAndStopsItsRuns() throws Exception {
        String target = "lb://absent/run";
        Conditions.await(
                "a time that is still ahead",
                Duration.ofMinutes(1),
                () ->
                        call(
                                        "PUT",
                                        "jobs/failing",
                                        JOB.formatted(Instant.now().plusSeconds(2), target))
                                .isObject());
        open("jobs/failing");
        browser.awaitText("button", "Stop runs…");
        Conditions.await(
                "the recorded run",
                Duration.ofMinutes(1),
                () -> get("jobs/failing").hasNonNull("last"));
        String run = get("jobs/failing").get("lastTransaction").asString();

        browser.click("Edit…");
        browser.fill("schedule", "0 1 1 1 *");
        call("PUT", "jobs/failing", JOB.formatted("0 2 1 1 *", target));
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "meanwhile");
        browser.click("Cancel");
        assertThat(get("jobs/failing").get("schedule").asString()).isEqualTo("0 2 1 1 *");
        assertThat(get("jobs/failing").get("lastTransaction").asString()).isEqualTo(run);

        browser.click("Delete…");
        browser.click("Delete");
        browser.awaitText("No jobs.");
        assertThat(get("transactions/" + run).get("status").asString()).isEqualTo("failed");
    }

    @Test
    void policyEditorDetectsConflictsAndEditsWithoutEffect() throws Exception {
        String policy = "{'pattern':'^none$','definition':{'max-length':%d}}";
        call("PUT", "messaging/policies/caps", policy.formatted(5));
        open("admin/policies");
        browser.clickByLabel("Edit policy caps");
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "Nothing was changed");
        call("PUT", "messaging/policies/caps", policy.formatted(6));
        browser.fill("max-length", "7");
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "meanwhile");
        assertThat(get("messaging/policies/caps").at("/definition/max-length").asInt())
                .isEqualTo(6);
    }

    @Test
    void grayReleaseDetectsConflictsAndIsRestoredAsGray() throws Exception {
        String path = "documents/G/app.txt";
        String gray = "{'content':'gray','gray':'beta','addresses':['%s']}";
        call("PUT", path, "{'content':'main'}");
        call("PUT", path, gray.formatted("10.0.0.1"));
        open(path);
        browser.click("Change…");
        browser.fill("content", "edited");
        call("PUT", path, gray.formatted("10.0.0.2"));
        browser.click("Review");
        browser.awaitText("dialog .banner", "10.0.0.2");
        assertThat(browser.texts("dialog [type=submit]:disabled")).containsExactly("Publish");
        browser.saveScreenshots("gray-conflict");
        browser.click("Cancel");

        browser.awaitText(".facts", "10.0.0.2");
        browser.click("End…");
        call("PUT", path, gray.formatted("10.0.0.3"));
        browser.click("End");
        browser.awaitText("dialog [role=alert]", "not at the expected version");
        browser.click("Cancel");
        browser.awaitText(".facts", "10.0.0.3");
        browser.click("End…");
        submit("End");
        browser.awaitNoText("main", "Gray version");

        browser.click("History");
        browser.click("Restore this gray version…");
        browser.click("Review");
        submit("Publish");
        browser.awaitText(".facts", "10.0.0.3");
        assertThat(get(path).at("/main/content").asString()).isEqualTo("main");
    }

    @Test
    void draftSurvivesEscapeAndBack() {
        open("overview");
        browser.click("Routes");
        browser.click("New route…");
        browser.fill("uri", "lb://draft");
        browser.press(Keys.ESCAPE);
        browser.press(Keys.ESCAPE);
        browser.awaitText("dialog [role=alert]", "unsaved input");
        browser.script(
                "return new Promise((done) => { addEventListener('hashchange', () => setTimeout(done, 0)); history.back() })");
        assertThat(
                        browser.script(
                                "return [location.hash, document.querySelector('dialog[open] [name=uri]').value].join()"))
                .isEqualTo("#/routes?namespace=default,lb://draft");

        browser.click("Cancel");
        browser.awaitNoText("dialog", "Cancel");
        browser.script("history.back()");
        browser.awaitText("h1", "Overview");
    }

    @Test
    void lostResponseIsReportedAsUnknown() throws Exception {
        channel.queueDeclare("lost", true, false, false, null);
        open("queues/%2F/lost");
        browser.click("Publish…");
        browser.script(
                "const send = fetch; window.fetch = async (url, options) => { const response = await send(url, options); if (options.method === 'POST') throw new TypeError(); return response }");
        browser.click("Publish");
        browser.awaitText("dialog [role=alert]", "outcome is unknown");
        assertThat(channel.messageCount("lost")).isEqualTo(1);
    }

    @Test
    void unansweredReadIsFlaggedUntilItSucceeds() throws Exception {
        channel.queueDeclare("stale", true, false, false, null);
        open("queues/%2F/stale");
        browser.awaitText(".tiles", "Ready");
        browser.script(
                "window.send = fetch; window.fetch = (url, options) => url.includes('queues/stale') ? Promise.reject(new DOMException('', 'TimeoutError')) : send(url, options)");
        browser.awaitText("main > .banner", "may be out of date");
        browser.script("window.fetch = send");
        browser.awaitNoText("main", "may be out of date");
    }

    @Test
    void pendingWriteCannotBeCancelled() throws Exception {
        channel.queueDeclare("slow", true, false, false, null);
        publish("", "slow", Map.of(), "m");
        open("queues/%2F/slow");
        browser.click("Purge…");
        browser.script(
                "const send = fetch; const held = new Promise((go) => window.release = go); window.fetch = async (url, options) => { if (options.method === 'POST') await held; return send(url, options) }");
        browser.click("Purge");
        browser.awaitText("dialog[closedby=none] button:disabled", "Cancel");
        browser.script("release()");
        browser.awaitText("1 message purged.");
    }

    @Test
    void writesWithoutEffectKeepTheirDialog() throws Exception {
        call("PUT", "gateway/routes/same", "{'uri':'lb://same'}");
        open("routes/route/same");
        browser.click("Edit…");
        browser.click("Review");
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "Nothing was changed");
        browser.click("Cancel");

        open("coordination/znodes/%2F");
        browser.click("New child…");
        browser.fill("name", "same");
        browser.fill("data", "d");
        submit("Create");
        browser.awaitText("main", "/same");
        browser.click("Edit data…");
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "Nothing was changed");
        browser.click("Cancel");

        open("exchanges/%2F/amq.headers");
        browser.click("Publish…");
        browser.click("Publish");
        browser.awaitText("dialog [role=alert]", "not routed");
    }

    @Test
    void bindingsHavePages() throws Exception {
        channel.queueDeclare("many", true, false, false, null);
        for (int i = 100; i <= 200; i++) {
            channel.queueBind("many", "amq.direct", "key" + i);
        }
        open("queues/%2F/many?bindings-page=2");
        browser.click("Next");
        browser.awaitText(".pager", "101 to 101 of 101");
        channel.queueDelete("many");
    }

    @Test
    void queuesPageHasTheTotalsOfItsVirtualHost() throws Exception {
        channel.queueDeclare("elsewhere", true, false, false, null);
        publish("", "elsewhere", Map.of(), "m");
        call("PUT", "messaging/vhosts/team", "{}");
        open("queues/team/late");
        browser.awaitText("This queue does not exist.");
        call("PUT", "messaging/queues/late?vhost=team", "{}");
        browser.awaitText(".tiles", "Ready");
        browser.click("All queues");
        browser.awaitText(".title p", "1 queue, 0 consumers, 0 messages ready");
    }
}
