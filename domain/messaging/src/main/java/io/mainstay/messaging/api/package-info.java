/// The messaging API for heads and other domains: topology (virtual hosts, exchanges, queues,
/// bindings), publishing and consuming. Start with [Messaging].
@NullMarked
package io.mainstay.messaging.api;

import org.jspecify.annotations.NullMarked;
