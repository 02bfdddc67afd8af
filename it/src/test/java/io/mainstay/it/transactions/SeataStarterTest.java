package io.mainstay.it.transactions;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

/// Tests a stock Spring Boot application with Seata's starter in AT, XA and TCC mode. Only its
/// server address is changed.
@LongTest
@Timeout(1_800)
@Tag("seata")
class SeataStarterTest {

    @TempDir Path directory;

    private SeataShop withMariaDb() throws Exception {
        return SeataShop.open(directory, MariaDbProcess.start(directory.resolve("mariadb")));
    }

    private SeataShop withPostgreSql() throws Exception {
        return SeataShop.open(directory, PostgreSqlProcess.start(directory.resolve("postgresql")));
    }

    private static void takeInBothModes(SeataShop shop, int count) throws Exception {
        try (JavaProcess application = shop.startApplication("AT", 0, count)) {
            shop.awaitAndVerify(application, count / 2);
        }
        try (JavaProcess application = shop.startApplication("XA", count, count)) {
            shop.awaitAndVerify(application, count / 2);
        }
    }

    @Test
    void ordersAreAtomic() throws Exception {
        try (SeataShop shop = withMariaDb()) {
            takeInBothModes(shop, 40);
        }
    }

    @Test
    void ordersInPostgreSqlAreAtomic() throws Exception {
        try (SeataShop shop = withPostgreSql()) {
            takeInBothModes(shop, 100);
        }
    }

    /// MariaDB shows a prepared XA branch only to the instance that prepared it.
    @Test
    void xaBranchesOfTwoInstancesAreAllCommitted() throws Exception {
        try (SeataShop shop = withMariaDb();
                JavaProcess one = shop.startApplication("XA", 0, 100);
                JavaProcess other = shop.startApplication("XA", 100, 100)) {
            SeataShop.awaitLastOrder(one);
            shop.awaitAndVerify(other, 50);
        }
    }

    /// The clients reconnect after a few seconds, and no order is left incomplete.
    @ParameterizedTest
    @ValueSource(strings = {"AT", "XA"})
    void ordersStayAtomicWhileTheNodeIsKilled(String mode) throws Exception {
        try (SeataShop shop = withMariaDb();
                JavaProcess application = shop.startApplication(mode, 0, 2_500)) {
            for (int kill = 1; kill <= 3; kill++) {
                SeataShop.awaitOrders(application, 200 * kill);
                shop.node().kill();
                shop.node().restart();
            }
            shop.awaitAndVerify(application, 1_000);
        }
    }

    /// The next process that uses the same database rolls back the incomplete orders.
    @ParameterizedTest
    @ValueSource(strings = {"AT", "XA"})
    void ordersStayAtomicWhenTheirApplicationIsKilled(String mode) throws Exception {
        try (SeataShop shop = withMariaDb()) {
            for (int kill = 1; kill <= 3; kill++) {
                JavaProcess application = shop.startApplication(mode, 10_000 * kill, 10_000);
                SeataShop.awaitOrders(application, 200);
                application.kill();
            }
            // Until they time out, the incomplete orders lock an arbitrary share of the items.
            try (JavaProcess application = shop.startApplication(mode, 90_000, 20)) {
                shop.awaitTransactions(application);
            }
            try (JavaProcess application = shop.startApplication(mode, 100_000, 100)) {
                shop.awaitAndVerify(application, 50);
            }
        }
    }
}
