package io.mainstay.head.http.coordination;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.coordination.tree.Znode;

/// A znode, without its data.
record ZnodeSummaryJson(@JsonUnwrapped ZnodeStatJson stat, int bytes, int children) {

    static ZnodeSummaryJson of(String path, Znode node) {

        return new ZnodeSummaryJson(
                ZnodeStatJson.of(path, node), node.dataLength(), node.children().size());
    }
}
