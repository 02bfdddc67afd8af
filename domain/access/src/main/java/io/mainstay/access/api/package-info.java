/// Authentication and roles: users, each with one role, and their tokens. Start with
/// [AccessControl].
@NullMarked
package io.mainstay.access.api;

import org.jspecify.annotations.NullMarked;
