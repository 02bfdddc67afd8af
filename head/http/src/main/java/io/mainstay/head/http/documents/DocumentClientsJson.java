package io.mainstay.head.http.documents;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A page of a document's clients on all nodes.
///
/// @param listeners their number, including those that the nodes did not list
record DocumentClientsJson(
        @Nullable Integer total,
        @Nullable Integer found,
        @Nullable Integer page,
        @Nullable Integer pages,
        List<DocumentClientJson> items,
        int listeners,
        List<String> unreachableNodes) {}
