/// Imports existing Spring Cloud Gateway and Zuul route files, in YAML or properties format. Start
/// with [RouteFileReader].
@NullMarked
package io.mainstay.gateway.file;

import org.jspecify.annotations.NullMarked;
