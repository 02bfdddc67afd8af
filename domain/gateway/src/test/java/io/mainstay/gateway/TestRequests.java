package io.mainstay.gateway;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/// Builds requests for tests.
public final class TestRequests {

    private TestRequests() {}

    /// @param target the path and query
    /// @param fields alternating header names and values
    public static GatewayRequest of(String method, String target, String... fields) {
        HeaderFields all = new HeaderFields();
        for (int i = 0; i < fields.length; i += 2) {
            all.add(fields[i], fields[i + 1]);
        }
        int mark = target.indexOf('?');
        return new GatewayRequest(
                method,
                mark < 0 ? target : target.substring(0, mark),
                mark < 0 ? null : target.substring(mark + 1),
                all,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000),
                false,
                8000,
                1_700_000_000_000L);
    }
}
