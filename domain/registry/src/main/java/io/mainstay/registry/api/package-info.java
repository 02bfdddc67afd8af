/// The API of the service registry that heads use. Start with [ServiceRegistry].
@NullMarked
package io.mainstay.registry.api;

import org.jspecify.annotations.NullMarked;
