package io.mainstay.head.eureka;

import io.mainstay.head.web.WebServerConfig;

/// Configuration of the Eureka head.
///
/// @param web the listen address and limits; [EurekaLimits] also bounds each registration
/// @param consoleUrl the redirect target for a browser that opens `/` or `/eureka/`; if empty, the
///     browser gets 404
public record EurekaHeadConfig(WebServerConfig web, String consoleUrl) {}
