/// The configuration: the known keys, the origin of each value, and the typed result.
///
/// [SettingsCatalog] lists every key. [ConfigLoader] merges four layers (flag, environment, file,
/// default) into a [NodeConfig]. It rejects unknown keys and invalid values, and reports all errors
/// at once with their origins. Start with [SettingsCatalog].
@NullMarked
package io.mainstay.server.config;

import org.jspecify.annotations.NullMarked;
