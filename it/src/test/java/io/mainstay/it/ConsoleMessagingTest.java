package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.BuiltinExchangeType;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// Tests the console's messaging pages in a real browser, against one node with users and with
/// RabbitMQ's Java client. The browser is signed in as an operator.
@LongTest
@Tag("console")
class ConsoleMessagingTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PASSWORD = "a long password";
    private static final String QUEUES = ".list tbody th";

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static NodeProcess node;

    @SuppressWarnings("NullAway.Init")
    private static HeadlessBrowser browser;

    @SuppressWarnings("NullAway.Init")
    private Connection client;

    @SuppressWarnings("NullAway.Init")
    private Channel channel;

    @BeforeAll
    static void setUp() throws Exception {
        browser = HeadlessBrowser.open();
        node = NodeProcess.start(directory);
        String users = node.httpUrl() + "/api/v1/users/";
        String body = "{\"password\":\"" + PASSWORD + "\"}";
        assertThat(TestHttp.call("PUT", users + "root", body).status()).isEqualTo(201);
        browser.navigate(node.httpUrl());
        signIn("root");
        for (String role : List.of("OPERATOR", "VIEWER")) {
            // Use the page's own session, which the API accepts only from this page.
            browser.script(
                    "return fetch(arguments[0], {method: 'PUT', body: arguments[1]}).then((a) => a.status)",
                    users + role.toLowerCase(java.util.Locale.ROOT),
                    "{\"role\":\"%s\",\"password\":\"%s\"}".formatted(role, PASSWORD));
        }
        permitOperator("/");
        browser.click("Sign out");
        signIn("operator");
        browser.errors();
    }

    private static void signIn(String user) {
        browser.awaitText("h1", "Sign in");
        browser.fill("user", user);
        browser.fill("password", PASSWORD);
        browser.click("Sign in");
        browser.awaitText("header .who", user);
    }

    @AfterAll
    static void tearDown() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setPort(node.amqpPort());
        factory.setUsername("root");
        factory.setPassword(PASSWORD);
        factory.setAutomaticRecoveryEnabled(false);
        client = factory.newConnection("<b>cart</b> \u202egnp");
        channel = client.createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void disconnect() {
        // Leave the connection's page first. Its next poll would log a 404, maybe in the next test.
        try {
            open("overview");
            browser.awaitText("h1", "Overview");
        } finally {
            client.abort();
        }
        assertThat(browser.errors()).isEmpty();
    }

    private void queue(String name, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(name, true, false, false, arguments);
    }

    private void publish(String queue, int messages) throws Exception {
        for (int i = 0; i < messages; i++) {
            channel.basicPublish(
                    "",
                    queue,
                    MessageProperties.PERSISTENT_TEXT_PLAIN,
                    ("m" + i).getBytes(StandardCharsets.UTF_8));
        }
        channel.waitForConfirms();
    }

    private static void open(String page, String... names) {
        StringBuilder hash = new StringBuilder("#/" + page);
        for (String name : names) {
            hash.append('/')
                    .append(URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"));
        }
        browser.script("location.hash = arguments[0]", hash.toString());
    }

    @Test
    void clientNamesAndPayloadsAreShownAsLiteralText() throws Exception {
        String markup = "<img src=x onerror=harmed=1>";
        String turned = "invoice\u202efdp.exe";
        String longest = "q".repeat(255);
        channel.exchangeDeclare("events", BuiltinExchangeType.TOPIC);
        for (String name : List.of(markup, turned, longest)) {
            queue(name, Map.of());
            channel.queueBind(name, "events", name);
        }
        channel.basicPublish(
                "",
                markup,
                MessageProperties.TEXT_PLAIN
                        .builder()
                        .headers(Map.of("<i>", "</table><script>harmed=1</script>\u202e"))
                        .build(),
                "<script>harmed=1</script>\u202eend".getBytes(StandardCharsets.UTF_8));
        channel.waitForConfirms();

        open("queues");
        browser.awaitText(QUEUES, markup);
        browser.awaitText(QUEUES, "invoiceU+202Efdp.exe");
        browser.awaitText(QUEUES, longest);
        browser.resizeWidth(800);
        assertThat(
                        browser.script(
                                "return document.documentElement.scrollWidth <= document.documentElement.clientWidth"))
                .isEqualTo(true);
        browser.resizeWidth(1440);

        browser.click(markup);
        browser.awaitText("h1", markup);
        browser.click("Peek");
        browser.awaitText(".messages tbody th", "<script>harmed=1</script>U+202Eend");
        browser.click("<script>harmed=1</script>U+202Eend");
        browser.awaitText(".fields th", "<i>");
        browser.awaitText(".fields td", "</table><script>harmed=1</script>U+202E");

        open("exchanges", "/", "events");
        Conditions.await(
                "the queue in the diagram",
                TIMEOUT,
                () ->
                        String.valueOf(
                                        browser.script(
                                                "return document.querySelector('.picture')?.textContent"))
                                .contains("invoice\u2039U+202E\u203afdp"));
        open("connections");
        browser.awaitText("tbody th", "<b>cart</b> U+202Egnp");
        browser.click("<b>cart</b> U+202Egnp");
        browser.awaitText("h1", "<b>cart</b>");
        browser.awaitText(".fields td", "<b>cart</b> U+202Egnp");

        assertThat(
                        browser.script(
                                "return document.querySelectorAll('#page img, #page b, #page i, #page script').length"))
                .isEqualTo(0L);
        assertThat(browser.script("return typeof harmed")).isEqualTo("undefined");
    }

    @Test
    void depthAndRatesAreLiveAndTheListIsSearchedAndSorted() throws Exception {
        queue("depth", Map.of());
        queue("another-depth", Map.of());
        open("queues");
        browser.awaitText(QUEUES, "another-depth");
        publish("depth", 7);
        browser.awaitText(".list tbody tr", "depth\tclassic\t7\t");
        browser.click("Ready");
        // Queues of other tests may be fuller, so compare only these two.
        Conditions.await(
                "the fuller queue first",
                TIMEOUT,
                () ->
                        browser.texts(QUEUES).stream()
                                .filter(name -> name.endsWith("depth"))
                                .toList()
                                .equals(List.of("depth", "another-depth")));

        browser.click("depth");
        browser.awaitText(".tiles > div", "Ready\n7");
        browser.awaitText(".plot .figure", "7");
        publish("depth", 5);
        browser.awaitText(".tiles > div", "Ready\n12");
        browser.awaitText(".plot:first-child .figure", "12");
        assertThat(browser.script("return document.querySelectorAll('.plot canvas').length"))
                .isEqualTo(4L);

        open("queues");
        browser.awaitText(QUEUES, "depth");
        browser.type("/");
        browser.type("another");
        Conditions.await(
                "the one that was searched for",
                TIMEOUT,
                () -> browser.texts(QUEUES).equals(List.of("another-depth")));
    }

    @Test
    void deadLettersAreInspectedAndMovedBack() throws Exception {
        queue("orders", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        queue("dead", Map.of());
        publish("orders", 3);
        for (int i = 0; i < 3; i++) {
            channel.basicReject(
                    channel.basicGet("orders", false).getEnvelope().getDeliveryTag(), false);
        }
        open("queues", "/", "dead");
        browser.awaitText(".tiles > div", "Ready\n3");
        browser.click("Peek");
        browser.awaitText(".messages .tag", "dead letter");
        browser.click("m0");
        browser.awaitText(".fields th", "x-first-death-queue");

        browser.click("Move messages\u2026");
        browser.awaitText("dialog", "The queues include orders.");
        browser.click("Move");
        browser.awaitText("[role=status]", "3 messages returned");
        browser.awaitText(".tiles > div", "Ready\n0");
        assertThat(new String(channel.basicGet("orders", true).getBody(), StandardCharsets.UTF_8))
                .isEqualTo("m0");
        assertThat(channel.messageCount("orders")).isEqualTo(2);
    }

    @Test
    void messagesArePublishedAndQueuesPurgedAndDeleted() throws Exception {
        queue("by-hand", Map.of());
        open("queues", "/", "by-hand");
        browser.awaitText("h1", "by-hand");
        browser.click("Publish\u2026");
        browser.fill("payload", "hello");
        browser.fill("headers", "n=1");
        browser.click("Publish");
        browser.awaitText("[role=status]", "Published to 1 queue.");
        var got = channel.basicGet("by-hand", false);
        assertThat(new String(got.getBody(), StandardCharsets.UTF_8)).isEqualTo("hello");
        assertThat(got.getProps().getHeaders()).containsEntry("n", 1L);
        channel.basicAck(got.getEnvelope().getDeliveryTag(), false);

        publish("by-hand", 4);
        browser.awaitText(".tiles > div", "Ready\n4");
        browser.click("Purge\u2026");
        browser.awaitText("dialog", "4 ready messages");
        browser.click("Purge");
        browser.awaitText("[role=status]", "4 messages purged.");

        browser.click("Delete\u2026");
        browser.click("Cancel");
        assertThat(channel.messageCount("by-hand")).isZero();
        browser.click("Delete\u2026");
        browser.click("Delete");
        browser.awaitText("h1", "Queues");
        browser.awaitNoText(QUEUES, "by-hand");
        // The page may have requested the queue just as it was deleted.
        assertThat(browser.errors())
                .allMatch(each -> each.contains("/queues/by-hand?") && each.contains("404"));
    }

    @Test
    void queuesExchangesBindingsAndPoliciesAreCreatedAndChanged() throws Exception {
        open("queues");
        browser.click("New queue\u2026");
        browser.fill("name", "amq.mine");
        browser.click("Create");
        browser.awaitText("dialog [role=alert]", "Queue name 'amq.mine' is reserved.");
        browser.fill("name", "made");
        browser.script("document.querySelector('dialog summary').click()");
        browser.fill("max-length", "5");
        browser.fill("dead-letter-routing-key", "made.dead");
        browser.click("Create");
        browser.awaitText("h1", "made");
        browser.awaitText(".fields tr", "x-max-length\t5");
        browser.awaitText(".fields tr", "Dead letter exchange\t(default)");

        open("exchanges");
        browser.click("New exchange\u2026");
        browser.fill("name", "made.events");
        browser.click("Create");
        browser.awaitText("h1", "made.events");
        browser.click("Bind\u2026");
        browser.fill("destination", "made");
        browser.fill("routingKey", "order.#");
        browser.click("Bind");
        browser.awaitText("[role=status]", "was created.");
        channel.basicPublish("made.events", "order.new", null, new byte[1]);
        channel.waitForConfirms();
        assertThat(channel.messageCount("made")).isEqualTo(1);
        browser.click("Remove\u2026");
        browser.awaitText(
                "dialog", "will no longer route to the queue made with routing key order.#");
        browser.click("Remove");
        browser.awaitText(".notice", "No bindings.");

        open("queues", "/", "made");
        browser.click("Edit limits\u2026");
        browser.fill("message-ttl", "60000");
        browser.click("Create");
        browser.awaitText(".fields tr", "Message TTL\t1 min");
        open("admin", "policies");
        browser.awaitText("tbody tr", "^made$");
        browser.click("Delete\u2026");
        browser.awaitText("dialog", "message-ttl = 60000");
        browser.click("Delete");
        browser.awaitText(".notice", "No policies.");
        // The reserved name was rejected.
        assertThat(browser.errors()).allMatch(line -> line.contains(" 400 "));
    }

    @Test
    void deletingAVirtualHostRequiresTypingItsName() throws Exception {
        open("admin");
        browser.click("New virtual host\u2026");
        browser.fill("name", "team");
        browser.choose("[name=type]", "quorum");
        browser.click("Create");
        browser.awaitText("tbody th", "team");
        Object vhosts =
                browser.script(
                        "return fetch(arguments[0]).then((a) => a.text())",
                        node.httpUrl() + "/api/v1/messaging/vhosts");
        assertThat(String.valueOf(vhosts))
                .contains("\"name\":\"team\",\"description\":\"\",\"defaultQueueType\":\"quorum\"");
        permitOperator("team");
        open("queues", "team");
        browser.click("New queue\u2026");
        browser.fill("name", "its-own");
        browser.click("Create");
        browser.awaitText("h1", "its-own");
        open("admin");
        browser.awaitText("tbody tr", "team");
        browser.script("document.querySelector('[aria-label*=\"Delete virtual host\"]').click()");
        browser.awaitText("dialog", "with 1 queue and all their messages");
        assertThat(browser.script("return document.querySelector('dialog .danger').disabled"))
                .isEqualTo(true);
        browser.fill("sure", "team");
        browser.click("Delete");
        browser.awaitNoText("tbody th", "team");
    }

    @Test
    void messagesAreSearchedAndJsonIsIndentedWithAllItsDigits() throws Exception {
        queue("searched", Map.of());
        publish("searched", 120);
        channel.basicPublish(
                "",
                "searched",
                null,
                "{\"id\":12345678901234567890,\"lines\":[]}".getBytes(StandardCharsets.UTF_8));
        channel.waitForConfirms();
        open("queues", "/", "searched");
        browser.awaitText(".tiles > div", "Ready\n121");
        browser.script("document.querySelector('.messages input').focus()");
        browser.type("LINES");
        browser.click("Peek");
        browser.awaitText(".messages", "1 message of the next 121 contains");
        browser.awaitText(".messages tbody td", "121");
        browser.script("document.querySelector('.messages .disclose').click()");
        browser.awaitText(".payload", "{\n  \"id\": 12345678901234567890,\n  \"lines\": []\n}");
        browser.click("Text");
        browser.awaitText(".payload", "{\"id\":12345678901234567890,\"lines\":[]}");
        channel.queuePurge("searched");
    }

    @Test
    void adminManagesUsersAndDefinitions() throws Exception {
        browser.click("Sign out");
        signIn("root");
        open("admin", "users");
        browser.click("New user\u2026");
        browser.fill("name", "shop");
        browser.click("Create");
        browser.awaitText("[role=status] pre", "");
        String password = browser.texts("[role=status] pre").getFirst();
        browser.click("shop");
        browser.click("Add\u2026");
        browser.fill("write", "^shop\\.");
        browser.click("Add");
        browser.awaitText("tbody tr", "^shop\\.");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setPort(node.amqpPort());
        factory.setUsername("shop");
        factory.setPassword(password);
        try (Connection shop = factory.newConnection()) {
            assertThat(shop.isOpen()).isTrue();
        }
        browser.click("New token\u2026");
        browser.fill("label", "ci");
        browser.click("Create");
        browser.awaitText("[role=status]", "Copy it now");

        open("admin", "definitions");
        browser.awaitText("h2", "Import");
        Path file = directory.resolve("definitions.json");
        Files.writeString(
                file,
                "{\"vhosts\":[{\"name\":\"/\"}],\"queues\":[{\"name\":\"loaded\",\"vhost\":\"/\",\"durable\":true,\"auto_delete\":false,\"arguments\":{}}]}");
        browser.upload("definitions", file);
        browser.awaitText("dialog", "definitions.json");
        browser.click("Import");
        browser.awaitText("[role=status]", "2 of 2 items imported");
        open("queues", "/", "loaded");
        browser.awaitText("h1", "loaded");

        open("admin", "users", "shop");
        browser.click("Delete\u2026");
        browser.awaitText("dialog", "shop will be deleted with 1 token");
        browser.click("Delete");
        browser.awaitNoText("tbody th", "shop");
        browser.click("Sign out");
        signIn("operator");
        assertThat(browser.errors()).allMatch(line -> line.contains(" 401 "));
    }

    @Test
    void channelsAndConnectionsAreClosed() throws Exception {
        queue("consumed", Map.of());
        Channel consuming = client.createChannel();
        consuming.basicQos(3);
        consuming.basicConsume("consumed", false, "the-tag", new DefaultConsumer(consuming));
        publish("consumed", 5);
        open("queues", "/", "consumed");
        browser.awaitText(".consumers tbody tr", "the-tag");
        browser.awaitText(".consumers tbody tr", "3\t3");

        browser.click("<b>cart</b> U+202Egnp");
        browser.awaitText(".channels tbody tr", "the-tag");
        browser.script("document.querySelector('[aria-label=\"Close channel 2\"]').click()");
        browser.click("Close");
        Conditions.await("the channel's end", TIMEOUT, () -> !consuming.isOpen());
        assertThat(channel.isOpen()).isTrue();
        ShutdownSignalException reason = consuming.getCloseReason();
        assertThat(String.valueOf(reason.getMessage())).contains("406", "through the console");

        browser.awaitNoText(".channels tbody tr", "the-tag");
        browser.click("Close connection\u2026");
        browser.click("Close");
        Conditions.await("the connection's end", TIMEOUT, () -> !client.isOpen());
        browser.awaitText(".notice", "This connection is closed.");
        assertThat(org.assertj.core.api.Assertions.catchThrowable(channel::basicRecover))
                .isInstanceOf(AlreadyClosedException.class)
                .hasMessageContaining("320");
        // The page requests the closed connection until it is left.
        open("overview");
        browser.awaitText("h1", "Overview");
        assertThat(browser.errors()).allMatch(line -> line.contains(" 404 "));
    }

    @Test
    void streamConsumersAreShownWithTheirOffsets() throws Exception {
        queue("history", Map.of("x-queue-type", "stream"));
        publish("history", 12);
        Channel reading = client.createChannel();
        reading.basicQos(5);
        reading.basicConsume(
                "history",
                false,
                "reader",
                false,
                false,
                Map.of("x-stream-offset", 2),
                new DefaultConsumer(reading));
        open("queues", "/", "history");
        browser.awaitText(".tiles > div", "Next offset\n12");
        browser.awaitText(".consumers tbody tr", "5\t5\t7\t5");
        Object shown =
                browser.script(
                        "return fetch(arguments[0]).then((a) => a.text())",
                        node.httpUrl() + "/api/v1/messaging/consumers?queue=history");
        assertThat(String.valueOf(shown)).contains("\"nextOffset\":7,\"lag\":5");
        String stock =
                TestHttp.call(
                                "GET",
                                "http://127.0.0.1:" + node.managementPort() + "/api/consumers",
                                "",
                                "application/json",
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString(
                                                        ("root:" + PASSWORD)
                                                                .getBytes(StandardCharsets.UTF_8)))
                        .body();
        assertThat(stock).contains("\"offset\":7,\"offset_lag\":5");
        reading.basicAck(5, true);
        browser.awaitText(".consumers tbody tr", "5\t5\t12\t0");
    }

    @Test
    void droppedDuplicatesAreCounted() throws Exception {
        queue("numbered", Map.of());
        for (int i = 0; i < 2; i++) {
            channel.basicPublish(
                    "",
                    "numbered",
                    MessageProperties.BASIC
                            .builder()
                            .headers(
                                    Map.of(
                                            "x-deduplication-publisher",
                                            "shop",
                                            "x-deduplication-sequence",
                                            1L))
                            .build(),
                    new byte[1]);
        }
        channel.waitForConfirms();
        open("queues", "/", "numbered");
        browser.awaitText(".tiles > div", "Ready\n1");
        browser.awaitText(".tiles > div", "Duplicates\n1");
    }

    @Test
    void aViewerIsOfferedNothingToChangeAndSeesNoMessages() throws Exception {
        queue("seen", Map.of());
        publish("seen", 2);
        browser.click("Sign out");
        signIn("viewer");
        open("queues", "/", "seen");
        browser.awaitText(".tiles > div", "Ready\n2");
        assertThat(browser.texts("main button")).isEmpty();
        assertThat(browser.texts(".messages")).isEmpty();
        open("connections");
        browser.click("<b>cart</b> U+202Egnp");
        browser.awaitText("h1", "<b>cart</b>");
        assertThat(browser.texts("main button")).isEmpty();

        browser.click("Sign out");
        signIn("operator");
        // The sign-in form's first request was rejected, as expected.
        assertThat(browser.errors()).allMatch(line -> line.contains(" 401 "));
    }

    private static void permitOperator(String vhost) throws Exception {
        String root =
                Base64.getEncoder()
                        .encodeToString(("root:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        assertThat(
                        TestHttp.call(
                                        "PUT",
                                        node.httpUrl()
                                                + "/api/v1/messaging/permissions/operator?vhost="
                                                + vhost,
                                        "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}",
                                        "application/json",
                                        "Authorization",
                                        "Basic " + root)
                                .status())
                .isEqualTo(200);
    }
}
