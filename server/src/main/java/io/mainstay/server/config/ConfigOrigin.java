package io.mainstay.server.config;

/// The source of a configuration value.
///
/// @param layer see [Layer]
/// @param location for display: a flag, the name of a variable, or `file:line`
public record ConfigOrigin(Layer layer, String location) {

    /// Later layers override earlier ones.
    public enum Layer {
        DEFAULT,
        /// See [StoredSettings].
        STORED,
        /// The file `migration.plan`.
        PLAN,
        FILE,
        ENVIRONMENT,
        FLAG,
        /// See [DrillSettings].
        DRILL
    }

    static final ConfigOrigin DEFAULT = new ConfigOrigin(Layer.DEFAULT, "default");

    /// Whether the operator has set the value in a file, a variable or a flag, or by a drill.
    public boolean isConfigured() {
        return layer != Layer.DEFAULT && layer != Layer.STORED;
    }

    @Override
    public String toString() {
        return location;
    }
}
