package io.mainstay.transactions.client;

import org.junit.jupiter.api.BeforeAll;

class MariadbBarrierTest extends BarrierContract {

    @BeforeAll
    static void start() throws Exception {
        startDatabase(TestDatabase.Kind.MARIADB);
    }
}
