package io.mainstay.head.http.access;

import java.util.List;

/// Clients with one name that need no credentials.
///
/// @param listener the name by which `access close` knows their protocol
/// @param networks those of the network rules that admit them
record AnonymousClientJson(
        String port,
        String protocol,
        String name,
        int count,
        String listener,
        List<String> networks) {}
