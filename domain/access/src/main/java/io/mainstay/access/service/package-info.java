/// The access implementation that heads call. It proposes changes and checks passwords without
/// blocking an event loop. Start with [AccessService].
@NullMarked
package io.mainstay.access.service;

import org.jspecify.annotations.NullMarked;
