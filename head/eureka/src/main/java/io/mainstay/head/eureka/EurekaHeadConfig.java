package io.mainstay.head.eureka;

import io.mainstay.head.web.WebServerConfig;

import java.util.function.BooleanSupplier;

/// Configuration of the Eureka head.
///
/// @param web the listen address and limits; [EurekaLimits] also bounds each registration
/// @param consoleUrl the redirect target for a browser that opens `/` or `/eureka/`; if empty, the
///     browser gets 404
/// @param isIsolated whether this node has no links to a majority that may be running
public record EurekaHeadConfig(
        WebServerConfig web, String consoleUrl, BooleanSupplier isIsolated) {}
