package io.mainstay.bench.transactions;

/// The result of one transaction load.
///
/// @param transactions the number of successful transactions
/// @param branches the number of branches that the coordinator called
record TransactionLoadResult(
        long transactions, long failed, long medianUs, long p99Us, long branches) {

    /// @param line `end` followed by the five numbers, as the Seata load generator prints them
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
