/// The Java client for Mainstay's service registry. It registers instances and keeps local views of
/// services, which the node updates by push.
///
/// Start with [io.mainstay.client.MainstayClient]. The `internal` package is not public API and may
/// change at any time.
@NullMarked
package io.mainstay.client;

import org.jspecify.annotations.NullMarked;
