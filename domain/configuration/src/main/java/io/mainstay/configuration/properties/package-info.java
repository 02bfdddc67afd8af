/// Flattens YAML and properties files by the rules of Spring Boot, with bounded depth and size.
/// Stateless, and shared with the gateway's route files. Start at `YamlFlattener`.
@NullMarked
package io.mainstay.configuration.properties;

import org.jspecify.annotations.NullMarked;
