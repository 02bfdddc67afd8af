/// An authoritative DNS server for the registry's services, with Consul's names.
@NullMarked
package io.mainstay.head.dns;

import org.jspecify.annotations.NullMarked;
