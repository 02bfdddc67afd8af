/// Admin API routes for users, their credentials, and the ports that require them. Start with
/// [AccessRoutes].
@NullMarked
package io.mainstay.head.http.access;

import org.jspecify.annotations.NullMarked;
