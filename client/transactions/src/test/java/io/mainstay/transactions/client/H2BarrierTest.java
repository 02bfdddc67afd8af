package io.mainstay.transactions.client;

import org.junit.jupiter.api.BeforeAll;

class H2BarrierTest extends BarrierContract {

    @BeforeAll
    static void start() throws Exception {
        startDatabase(TestDatabase.Kind.H2);
    }
}
