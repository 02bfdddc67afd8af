package io.mainstay.registry.balance;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

/// The streaming clients of a node that can take more of them.
///
/// @param node its raft id
/// @param address the `host:port` of its streaming listener
public record ClientLoad(int node, String address, int clients) {
    void write(FieldWriter out) {
        out.number(node).text(address).number(clients);
    }

    static ClientLoad read(FieldReader in) {
        return new ClientLoad((int) in.number(), in.text(), (int) in.number());
    }
}
