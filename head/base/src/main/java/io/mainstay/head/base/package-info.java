/// The protocol-independent basis of all heads: their lifecycle and ports, client authentication,
/// and the interfaces to the node.
///
/// This package uses no network library. Binary protocols build on `head/tcp`, HTTP protocols on
/// `head/web`. Start with [Authenticator].
@NullMarked
package io.mainstay.head.base;

import org.jspecify.annotations.NullMarked;
