/// Route files as people have them: Spring Cloud Gateway's, in YAML and as properties. Start with
/// [RouteFileReader].
@NullMarked
package io.mainstay.gateway.file;

import org.jspecify.annotations.NullMarked;
