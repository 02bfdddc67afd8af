/// Machines that a test makes of one, with links that it cuts.
///
/// [TestNetwork] is what a test sees. [NamespaceNetwork] is made of the kernel's own network
/// namespaces, for programs that run in one of their own ([NamespaceNetwork#isolatedJava]);
/// [ProxiedNetwork] of proxies on loopback, where the system allows no namespaces.
@NullMarked
package io.mainstay.testkit.network;

import org.jspecify.annotations.NullMarked;
