package io.mainstay.server.config;

/// Where a value came from.
///
/// @param layer see [Layer]
/// @param location for people: a flag, the name of a variable, `file:line`
public record ConfigOrigin(Layer layer, String location) {

    /// Later ones go before earlier ones.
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
