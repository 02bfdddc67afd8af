/// The registry implementation that heads call. It proposes commands, renews leases and reads
/// views. Start with [RegistryService].
@NullMarked
package io.mainstay.registry.service;

import org.jspecify.annotations.NullMarked;
