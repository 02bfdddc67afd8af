package io.mainstay.server.config;

/// The source of a configuration value.
///
/// @param layer see [Layer]
/// @param location for display: a flag, the name of a variable, or `file:line`
public record ConfigOrigin(Layer layer, String location) {

    /// Later layers override earlier ones.
    public enum Layer {
        DEFAULT,
        FILE,
        ENVIRONMENT,
        FLAG
    }

    static final ConfigOrigin DEFAULT = new ConfigOrigin(Layer.DEFAULT, "default");

    @Override
    public String toString() {
        return location;
    }
}
