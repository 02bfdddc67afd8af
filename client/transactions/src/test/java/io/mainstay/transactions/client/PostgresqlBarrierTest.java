package io.mainstay.transactions.client;

import org.junit.jupiter.api.BeforeAll;

class PostgresqlBarrierTest extends BarrierContract {

    @BeforeAll
    static void start() throws Exception {
        startDatabase(TestDatabase.Kind.POSTGRESQL);
    }
}
