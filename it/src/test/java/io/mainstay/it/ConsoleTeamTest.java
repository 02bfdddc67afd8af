package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/// Checks the console for users who are restricted to a namespace, and the forms that create users.
@LongTest
@Tag("console")
class ConsoleTeamTest {
    private static final String PASSWORD = "a long password";

    @AutoClose private final HeadlessBrowser browser = HeadlessBrowser.open();
    @AutoClose private EmbeddedNode node;

    @BeforeEach
    void start(@TempDir Path home) {
        node = EmbeddedNode.start(home, "gateway.port=0");
    }

    private void open(String page) {
        browser.navigate(node.httpUrl() + "/#/" + page);
    }

    private void putAsRoot(String path, String body) throws Exception {
        String credentials =
                Base64.getEncoder().encodeToString(("root:" + PASSWORD).getBytes(UTF_8));
        var response =
                TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/" + path,
                        body.replace('\'', '"'),
                        "application/json",
                        "Authorization",
                        "Basic " + credentials);
        assertThat(response.status()).as(response.body()).isIn(200, 201);
    }

    private void createRoot() throws Exception {
        TestHttp.call(
                "PUT",
                node.httpUrl() + "/api/v1/users/root",
                "{\"password\":\"" + PASSWORD + "\"}");
    }

    private void signIn(String user) {
        browser.fill("user", user);
        browser.fill("password", PASSWORD);
        browser.click("Sign in");
        browser.awaitText("header .who", user);
    }

    @Test
    void typosInNewUsersAreCaught() {
        open("admin/users");
        browser.awaitText("No users exist");
        browser.click("New user…");
        browser.fill("name", "root");
        browser.fill("password", PASSWORD);
        browser.fill("repeated", PASSWORD + "x");
        browser.click("Create");
        browser.awaitText("dialog [role=alert]", "differ");
        browser.fill("repeated", PASSWORD);
        browser.click("Create");
        browser.awaitText("header .who", "root");
        browser.awaitText("tbody", "root");

        browser.click("New user…");
        browser.fill("name", "root");
        browser.click("Create");
        browser.awaitText("dialog [role=alert]", "already exists");
        assertThat(browser.texts("dialog [role=alert]"))
                .noneMatch(text -> text.contains("If-None-Match"));
        browser.fill("name", "ann");
        browser.fill("home", "shpo");
        browser.awaitText("dialog label:has(:invalid)", "does not exist");
    }

    @Test
    void draftSurvivesTheEndOfTheSession() throws Exception {
        createRoot();
        open("routes");
        signIn("root");
        browser.click("New route…");
        browser.fill("routeId", "kept");
        browser.fill("uri", "lb://kept");
        browser.script(
                "return fetch('api/v1/session', {method: 'DELETE', headers: {'X-Mainstay-Console': '1'}}).then(() => true)");
        browser.awaitText("dialog[open]", "Your session has ended.");
        browser.saveScreenshots("session-ended");
        signIn("root");
        browser.awaitNoText("dialog", "Your session has ended.");
        browser.click("Review");
        browser.click("Save");
        browser.awaitText("[aria-label=Definition]", "lb://kept");
    }

    @Test
    void roleAndPermissionEditorsDetectConflicts() throws Exception {
        createRoot();
        putAsRoot("users/ann", "{'password':'" + PASSWORD + "','role':'CLIENT'}");
        String permission = "{'configure':'','write':'','read':'%s'}";
        putAsRoot("messaging/permissions/ann", permission.formatted("first"));
        open("admin/users/ann");
        signIn("root");

        browser.clickByLabel("Edit permissions in /");
        browser.fill("write", ".*");
        putAsRoot("messaging/permissions/ann", permission.formatted("theirs"));
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "meanwhile");
        browser.click("Cancel");
        browser.awaitText("tbody", "theirs");

        browser.click("Change role…");
        browser.fill("namespaces", "default");
        putAsRoot("users/ann", "{'role':'VIEWER'}");
        browser.click("Change");
        browser.awaitText("dialog [role=alert]", "meanwhile");
    }

    @Test
    void unrestrictedUserStartsInTheVirtualHostOfItsHome() throws Exception {
        createRoot();
        putAsRoot("namespaces/shop", "{}");
        putAsRoot("messaging/vhosts/shop", "{}");
        putAsRoot("messaging/queues/carts?vhost=shop", "{}");
        putAsRoot("users/ann", "{'password':'" + PASSWORD + "','role':'ADMIN','home':'shop'}");
        open("queues");
        signIn("ann");
        browser.awaitText("tbody", "carts");
    }

    @Test
    void viewerSeesItsTeamAndOnlyWhatItMayOpen() throws Exception {
        createRoot();
        putAsRoot(
                "users/eve",
                "{'password':'"
                        + PASSWORD
                        + "','role':'VIEWER','namespaces':['shop'],'home':'shop'}");
        putAsRoot("messaging/topics/own?namespace=shop", "{}");
        for (String topic : List.of("own", "foreign")) {
            putAsRoot("messaging/topics/" + topic, "{}");
        }
        putAsRoot("messaging/queues/secret", "{}");
        putAsRoot("gateway/routes/cart?namespace=shop", "{'uri':'lb://cart'}");
        putAsRoot("gateway/routes/foreign", "{'uri':'lb://foreign'}");
        open("overview");
        signIn("eve");
        browser.awaitText(".tiles > div", "Topics\n1");
        browser.awaitText(".tiles > div", "Gateway routes\n1");
        browser.saveScreenshots("team-overview");

        open("routes/history");
        browser.awaitText("tbody", "route cart");
        assertThat(browser.texts("tbody tr")).hasSize(1);

        open("queues/%2F/secret");
        browser.awaitText(".notice", "no permission");
        open("topics/topics/own?namespace=default");
        browser.awaitText("h1", "Topics");
        for (String page : List.of("mqtt", "jms", "etcd", "consul")) {
            open(page);
            browser.awaitText(
                    "h1",
                    page.equals("etcd")
                            ? page
                            : page.equals("consul") ? "Consul" : page.toUpperCase(Locale.ROOT));
            assertThat(browser.texts(".tabs a")).hasSize(1);
        }
    }
}
