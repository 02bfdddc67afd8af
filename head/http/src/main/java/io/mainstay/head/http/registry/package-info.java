/// Admin API routes for services, instances and subscribers. Start with [RegistryRoutes].
@NullMarked
package io.mainstay.head.http.registry;

import org.jspecify.annotations.NullMarked;
