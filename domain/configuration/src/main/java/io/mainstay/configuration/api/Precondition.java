package io.mainstay.configuration.api;

/// The condition of a compare-and-set, on the version that a write replaces.
public sealed interface Precondition {
    Precondition NONE = new None();
    Precondition ABSENT = new Revision(0);

    record None() implements Precondition {}

    /// The version has this revision; 0 if there must be none.
    record Revision(long revision) implements Precondition {}

    /// The version has this MD5, or there is none. This is Nacos's `casMd5`.
    record Md5OrAbsent(String md5) implements Precondition {
        @Override
        public String toString() {
            return "Md5OrAbsent";
        }
    }
}
