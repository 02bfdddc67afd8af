/// Admin API routes for topics, their records and consumer groups. Start with [TopicRoutes].
@NullMarked
package io.mainstay.head.http.topics;

import org.jspecify.annotations.NullMarked;
