package io.mainstay.head.http.coordination;

import java.util.List;

/// One page of a subtree.
record ExportedZnodesJson(List<ExportedZnodeJson> items, int maxRequestBytes) {}
