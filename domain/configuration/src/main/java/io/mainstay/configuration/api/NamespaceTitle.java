package io.mainstay.configuration.api;

/// The display name of a namespace, whose own name is often a UUID when it comes from Nacos.
public record NamespaceTitle(String namespace, String title, String description) {}
