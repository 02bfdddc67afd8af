package io.mainstay.bench.transactions;

/// What came of a load.
///
/// @param transactions that succeeded
/// @param branches that the coordinator has called
record Counted(long transactions, long failed, long medianUs, long p99Us, long branches) {

    /// @param line `end` and the five numbers, as Seata's load prints them
    static Counted of(String line) {
        String[] words = line.split(" ");
        return new Counted(
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]));
    }
}
