package io.mainstay.platform.sim;

/// Chooses how often a test repeats its work in the default run, with `--long` and with `--soak`.
public final class TestScale {

    private TestScale() {}

    public static int of(int byDefault, int withLong, int withSoak) {
        return Boolean.getBoolean("mainstay.long") ? ofLong(withLong, withSoak) : byDefault;
    }

    /// For a test that is not part of the default run.
    public static int ofLong(int withLong, int withSoak) {
        return Boolean.getBoolean("mainstay.soak") ? withSoak : withLong;
    }
}
