/// The implementation of the registry client; not public API. Everything here runs on one event
/// loop thread ([io.mainstay.client.internal.Loop]) unless stated otherwise. Start with [Link].
@NullMarked
package io.mainstay.client.internal;

import org.jspecify.annotations.NullMarked;
