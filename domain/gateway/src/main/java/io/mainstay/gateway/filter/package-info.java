/// Route filters, which modify or reject requests and modify responses. Start with [FilterFactory].
@NullMarked
package io.mainstay.gateway.filter;

import org.jspecify.annotations.NullMarked;
