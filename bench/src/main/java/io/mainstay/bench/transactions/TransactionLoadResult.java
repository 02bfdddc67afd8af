package io.mainstay.bench.transactions;

/// What came of a load.
///
/// @param transactions that succeeded
/// @param branches that the coordinator has called
record TransactionLoadResult(long transactions, long failed, long medianUs, long p99Us, long branches) {

    /// @param line `end` and the five numbers, as Seata's load prints them
    static TransactionLoadResult parse(String line) {
        String[] fields = line.split(" ");
        return new TransactionLoadResult(
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]),
                Long.parseLong(fields[5]));
    }
}
