/// An authoritative DNS server for the registry's services, with Consul's names.
/// It never recurses. Start with [DnsResponder].
@NullMarked
package io.mainstay.head.dns;

import org.jspecify.annotations.NullMarked;
