/// Simulates several hosts on one machine, with links that a test can cut.
///
/// Start with [TestNetwork], the interface that tests use. [NamespaceNetwork] uses Linux network
/// namespaces, for programs that run in their own namespace ([NamespaceNetwork#isolatedJava]).
/// [ProxiedNetwork] uses loopback proxies, for systems that do not allow namespaces.
@NullMarked
package io.mainstay.testkit.network;

import org.jspecify.annotations.NullMarked;
