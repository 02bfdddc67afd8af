package io.mainstay.it.transactions;

import static io.mainstay.it.transactions.SeataWireClient.BRANCH_COMMIT;
import static io.mainstay.it.transactions.SeataWireClient.BRANCH_ROLLBACK;
import static io.mainstay.it.transactions.SeataWireClient.COMMIT;
import static io.mainstay.it.transactions.SeataWireClient.ROLLBACK;
import static io.mainstay.it.transactions.SeataWireClient.TCC;
import static io.mainstay.it.transactions.SeataWireClient.XA;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.transactions.SeataWireClient.Call;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Authentication and phase two on a node with users, with clients that the test controls.
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("seata")
class SeataWireTest {

    /// Runs last, because a second namespace delays phase two for a new RM.
    private static final int WITH_NAMESPACES = Integer.MAX_VALUE;

    // Branch statuses.
    private static final int COMMITTED = 5;
    private static final int ROLLED_BACK = 8;
    private static final int COMMIT_XAER_NOTA = 11;
    private static final int PREPARE_FAILED = 15;

    @TempDir static Path directory;

    private static TestNode node;
    private static String token;

    private final List<SeataWireClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        node = EmbeddedNode.start(directory.resolve("node"));
        token = SeataFixture.addUser(node);
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (SeataWireClient client : clients) {
            client.close();
        }
    }

    private SeataWireClient connect() throws IOException {
        clients.add(new SeataWireClient(node.seataPort()));
        return clients.getLast();
    }

    private SeataWireClient tm(String application) throws IOException {
        SeataWireClient tm = connect();
        assertThat(tm.registerTm(application, token)).isTrue();
        return tm;
    }

    /// Connects a further instance of the application, and returns its RM.
    private SeataWireClient instance(String application) throws IOException {
        return instance(application, "stock");
    }

    private SeataWireClient instance(String application, String resource) throws IOException {
        tm(application);
        SeataWireClient rm = connect();
        assertThat(rm.registerRm(application, resource)).isTrue();
        return rm;
    }

    @Test
    void requestsBehindTheInFlightLimitAreServedLater() throws IOException {
        int wholeLimit = (8 << 20) - 100;

        assertThat(tm("large").beginPipelined(wholeLimit, 0, 0, wholeLimit, 0))
                .hasSize(5)
                .doesNotHaveDuplicates();
    }

    @Test
    void eachAuthenticatedTmAdmitsOneRmOfItsApplication() throws IOException {
        assertThat(connect().registerTm("login", "wrong")).isFalse();
        assertThat(connect().registerRm("login")).isFalse();

        tm("login");
        assertThat(connect().registerRm("other")).isFalse();
        SeataWireClient rm = connect();
        assertThat(rm.registerRm("login")).isTrue();
        assertThat(rm.registerRm("login")).as("for a further resource").isTrue();
        assertThat(connect().registerRm("login")).isFalse();
        assertThatThrownBy(rm::begin).isInstanceOf(EOFException.class);
    }

    @Test
    void branchesAndErrorsAreCountedByApplication() throws Exception {
        String xid = tm("checkout").begin();
        long branch = instance("warehouse").addBranch(xid, XA);
        assertThat(instance("mistaken").reportXaBranch(xid, branch, PREPARE_FAILED)).isFalse();

        assertThat(traffic("map?name=checkout"))
                .contains("\"from\":\"client:checkout\",\"to\":\"client:warehouse\"");
        assertThat(traffic("connections?name=warehouse")).contains("\"requests\":2,\"errors\":0");
        assertThat(traffic("connections?search=MISTAKEN")).contains("\"requests\":2,\"errors\":1");
    }

    private static String traffic(String path) throws Exception {
        return TestHttp.call(
                        "GET",
                        node.httpUrl() + "/api/v1/traffic/" + path,
                        "",
                        "application/json",
                        "Authorization",
                        "Bearer " + token)
                .body();
    }

    @Test
    void aTmKeepsItsPermissionsWhenItsConnectionRegistersAnRm() throws IOException {
        SeataWireClient both = tm("both");
        assertThat(both.registerRm("both")).isTrue();
        both.decide(COMMIT, both.begin());
        assertThat(both.decision()).isEqualTo(9);
    }

    @Test
    void anRmWithoutATokenCannotReportOnABranchOfAnotherApplication() throws IOException {
        SeataWireClient tm = tm("caller");
        SeataWireClient owner = instance("owner");
        String xid = tm.begin();
        long branch = owner.addBranch(xid, XA);
        assertThat(instance("unrelated").reportXaBranch(xid, branch, PREPARE_FAILED)).isFalse();

        tm.decide(COMMIT, xid);
        Call call = owner.nextCall();
        assertThat(call.type()).isEqualTo(BRANCH_COMMIT);
        owner.respond(call, COMMITTED);
        assertThat(tm.decision()).isEqualTo(9);
    }

    /// With Dubbo and a client before 2.1, the consumer registers the branch and the provider
    /// registers the action.
    @Test
    void aRemoteTccActionIsConfirmedByItsProvider() throws IOException {
        SeataWireClient tm = tm("caller");
        SeataWireClient consumer = instance("consumer", "");
        SeataWireClient provider = instance("provider", "reserve");
        String xid = tm.begin();
        long branch = consumer.addBranch(xid, TCC, "reserve");

        tm.decide(COMMIT, xid);
        Call call = provider.nextCall();
        assertThat(call.branch()).isEqualTo(branch);
        provider.respond(call, COMMITTED);
        assertThat(tm.decision()).isEqualTo(9);
    }

    @Test
    void phaseTwoGoesToTheInstanceThatRanPhaseOne() throws IOException {
        SeataWireClient tm = tm("caller");
        List<SeataWireClient> instances = List.of(instance("sticky"), instance("sticky"));
        for (int index : new int[] {0, 0, 1, 1}) {
            SeataWireClient rm = instances.get(index);
            String xid = tm.begin();
            long branch = rm.addBranch(xid, TCC);
            tm.decide(COMMIT, xid);
            Call call = rm.nextCall();
            assertThat(call.branch()).isEqualTo(branch);
            rm.respond(call, COMMITTED);
            assertThat(tm.decision()).isEqualTo(9);
        }
    }

    /// Clients before 1.5 report an unknown XA branch as an ordinary failure, status 9.
    @ParameterizedTest
    @CsvSource({"3, 9, false", "3, 12, false", "3, 12, true", "13, 12, true"})
    void anXaBranchThatEndedInPhaseOneDelaysNothing(int reported, int response, boolean commits)
            throws IOException {
        String application = "ended-%d-%d-%b".formatted(reported, response, commits);
        SeataWireClient tm = tm("caller");
        SeataWireClient rm = instance(application);
        String xid = tm.begin();
        long prepared = rm.addBranch(xid, XA);
        assertThat(rm.reportXaBranch(xid, rm.addBranch(xid, XA), reported)).isTrue();

        tm.decide(commits ? COMMIT : ROLLBACK, xid);
        for (int i = 0; i < 2; i++) {
            Call call = rm.nextCall();
            boolean isCommit = commits && call.branch() == prepared;
            assertThat(call.type()).isEqualTo(isCommit ? BRANCH_COMMIT : BRANCH_ROLLBACK);
            rm.respond(
                    call, call.branch() != prepared ? response : commits ? COMMITTED : ROLLED_BACK);
        }
        assertThat(tm.decision()).isEqualTo(commits ? 9 : 11);
    }

    @Test
    void aFailedXaPrepareTurnsTheCommitIntoARollback() throws IOException {
        SeataWireClient tm = tm("caller");
        SeataWireClient rm = instance("unprepared");
        String xid = tm.begin();
        long failed = rm.addBranch(xid, XA);
        // On the connection that registered it, the rollback could arrive before the response.
        assertThat(instance("unprepared").reportXaBranch(xid, failed, PREPARE_FAILED)).isTrue();

        tm.decide(COMMIT, xid);
        assertThat(tm.decision()).as("TimeoutRollbacking or TimeoutRollbacked").isIn(6, 13);
    }

    /// MySQL hides a prepared branch from all connections but the one that prepared it.
    @Test
    void aPreparedXaBranchWaitsForTheInstanceThatHoldsIt() throws IOException {
        SeataWireClient tm = tm("caller");
        SeataWireClient holder = instance("held");
        SeataWireClient other = instance("held");
        String xid = tm.begin();
        long branch = holder.addBranch(xid, XA);
        holder.close();

        tm.decide(COMMIT, xid);
        for (int attempt = 1; attempt <= 4; attempt++) {
            other.respond(other.nextCall(), COMMIT_XAER_NOTA);
        }
        other.close();
        SeataWireClient reconnected = instance("held");
        Call call = reconnected.nextCall();
        assertThat(call.branch()).isEqualTo(branch);
        reconnected.respond(call, COMMITTED);
    }

    private static String asRoot(String path, String json) throws Exception {
        return TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/users/" + path,
                        json,
                        "application/json",
                        "Authorization",
                        "Bearer " + token)
                .body();
    }

    /// Connects the TM of a new user with this home.
    private SeataWireClient tmOfTeam(String user, String home, String application)
            throws Exception {
        asRoot(user, "{\"role\":\"SERVICE\",\"home\":\"" + home + "\"}");
        String key =
                asRoot(user + "/tokens/seata", "")
                        .replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
        SeataWireClient tm = connect();
        assertThat(tm.registerTm(application, key)).isTrue();
        return tm;
    }

    @Test
    @Order(WITH_NAMESPACES)
    void rowLocksAndPhaseTwoStayInTheirNamespace() throws Exception {
        SeataWireClient plain = instance("of-default");
        SeataWireClient tm = tmOfTeam("team", "team-a", "of-team");
        SeataWireClient rm = connect();
        assertThat(rm.registerRm("of-team")).isTrue();
        String xid = tm.begin();
        assertThat(plain.lockRows(tm("caller").begin(), "items:1")).isTrue();
        assertThat(rm.lockRows(xid, "items:1")).isTrue();
        assertThat(rm.lockRows(tm.begin(), "items:1")).isFalse();
        assertThat(plain.lockRows(xid, "items:2")).as("a transaction of the team").isFalse();

        // Any application with the resource may roll back an AT branch, but only in the namespace.
        rm.close();
        tm.decide(ROLLBACK, xid);
        assertThat(tm.decision()).as("Rollbacking or RollbackRetrying").isIn(4, 5);
        tmOfTeam("second", "team-a", "other-of-team");
        SeataWireClient other = connect();
        assertThat(other.registerRm("other-of-team")).isTrue();
        // Joining a transaction proves its namespace.
        assertThat(other.lockRows(tmOfTeam("third", "team-a", "caller-of-team").begin(), "items:3"))
                .isTrue();
        Call call = other.nextCall();
        assertThat(call.xid()).isEqualTo(xid);
        other.respond(call, ROLLED_BACK);
        assertThat(plain.registerRm("of-default")).as("its next frame is this response").isTrue();
    }

    @Test
    @Order(WITH_NAMESPACES)
    void anRmThatConnectsBeforeItsTmGetsNoPhaseTwoOfAnotherNamespace() throws Exception {
        SeataWireClient tm = tmOfTeam("early-a", "team-a", "early");
        SeataWireClient own = connect();
        assertThat(own.registerRm("early", "early-stock")).isTrue();
        String xid = tm.begin();
        own.addBranch(xid, SeataWireClient.TCC, "early-stock");
        own.close();
        // This is the RM of team-b's application, which takes the free place.
        SeataWireClient foreign =
                Conditions.awaitValue(
                        "a free place",
                        Duration.ofMinutes(1),
                        () -> {
                            SeataWireClient rm = connect();
                            return rm.registerRm("early", "early-stock") ? rm : null;
                        });

        tm.decide(ROLLBACK, xid);
        assertThat(tm.decision()).as("Rollbacking or RollbackRetrying").isIn(4, 5);
        assertThat(foreign.registerRm("early", "early-stock"))
                .as("its next frame is this response")
                .isTrue();
        tmOfTeam("early-b", "team-b", "early");
        assertThatThrownBy(() -> foreign.registerRm("early")).isInstanceOf(IOException.class);
    }

    @Test
    @Order(WITH_NAMESPACES)
    void anRmThatCouldBelongToTwoNamespacesIsRejected() throws Exception {
        SeataWireClient rm = instance("twin");
        tmOfTeam("twin", "team-b", "twin");

        assertThat(connect().registerRm("twin")).isFalse();
        assertThatThrownBy(() -> rm.registerRm("twin")).isInstanceOf(IOException.class);
    }

    @Test
    @Order(WITH_NAMESPACES)
    void anRmIsClosedWhenATmOfAnotherNamespaceReplacesTheOneThatAdmittedIt() throws Exception {
        SeataWireClient first = tmOfTeam("first", "team-a", "namesake");
        SeataWireClient rm = connect();
        assertThat(rm.registerRm("namesake")).isTrue();
        // The node closes this connection, so it has ended before the next TM registers.
        assertThat(first.registerTm("namesake", "no token")).isFalse();
        assertThatThrownBy(first::begin).isInstanceOf(IOException.class);
        tmOfTeam("next", "team-b", "namesake");

        assertThatThrownBy(() -> rm.registerRm("namesake")).isInstanceOf(IOException.class);
    }

    @Test
    @Order(WITH_NAMESPACES)
    void aConnectionIsClosedWhenTheHomeOfItsUserChanges() throws Exception {
        SeataWireClient tm = tmOfTeam("moved", "team-a", "moved");
        asRoot("moved", "{\"home\":\"team-b\"}");

        assertThatThrownBy(tm::begin).isInstanceOf(IOException.class);
    }
}
