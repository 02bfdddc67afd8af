package io.mainstay.bench.amqp;

/// One benchmark scenario for AMQP brokers.
interface AmqpScenario {

    /// Returns the name that `--only` accepts.
    String name();

    /// Returns the number of loads of the plan's duration in one round, excluding the warm-up.
    /// Returns 0 if the scenario determines its own duration.
    default int loadsPerRound(BenchBrokerSet brokers) {
        return 0;
    }

    void run(BenchBrokerSet brokers, Plan plan) throws Exception;

    /// @param seconds the duration of one load
    /// @param rounds the number of rounds per broker
    /// @param backlog the number of messages in a backlog
    /// @param delayed the number of delayed messages
    /// @param spreadSeconds the period over which the delayed messages become due
    record Plan(int seconds, int rounds, int backlog, int delayed, int spreadSeconds) {}
}
