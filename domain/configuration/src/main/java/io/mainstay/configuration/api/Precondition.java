package io.mainstay.configuration.api;

import io.mainstay.common.codec.Tag;

/// The condition of a compare-and-set, on the version that a write replaces.
public sealed interface Precondition {
    Precondition NONE = new None();
    Precondition ABSENT = new Revision(0);

    @Tag(0)
    record None() implements Precondition {}

    /// The version has this revision; 0 if there must be none.
    @Tag(1)
    record Revision(long revision) implements Precondition {}

    /// The version has this MD5, or there is none. This is Nacos's `casMd5`.
    @Tag(2)
    record Md5OrAbsent(String md5) implements Precondition {
        @Override
        public String toString() {
            return "Md5OrAbsent";
        }
    }
}
