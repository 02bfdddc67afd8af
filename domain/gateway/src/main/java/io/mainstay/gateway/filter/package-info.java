/// What a filter does with a request and its answer. Start with [FilterFactory].
@NullMarked
package io.mainstay.gateway.filter;

import org.jspecify.annotations.NullMarked;
