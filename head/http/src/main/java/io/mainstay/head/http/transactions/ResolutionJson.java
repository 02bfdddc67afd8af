package io.mainstay.head.http.transactions;

import java.util.List;

/// The result of resolving parked transactions or jobs.
record ResolutionJson(List<String> resolved, List<UnresolvedJson> unresolved) {}
