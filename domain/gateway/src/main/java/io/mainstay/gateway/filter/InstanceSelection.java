package io.mainstay.gateway.filter;

import java.util.List;

/// Narrows the instances for one request by a label or metadata entry. The empty value stands for
/// the instances without that entry.
///
/// @param values in order of preference; the first that an instance has is used
/// @param allowsAny whether all instances remain if none has one of the values
public record InstanceSelection(String label, List<String> values, boolean allowsAny) {}
