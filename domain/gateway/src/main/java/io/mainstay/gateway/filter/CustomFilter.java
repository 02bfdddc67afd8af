package io.mainstay.gateway.filter;

/// A filter that runs an operator's own logic, and needs [FilterLookups] for it. A dry run skips
/// it, because its result can reveal secrets and Redis keys.
public sealed interface CustomFilter extends RouteFilter permits ForwardAuthFilter, ScriptFilter {}
