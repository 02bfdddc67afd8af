/// Sagas, idempotent methods and a transactional outbox for Spring Boot 3 and 4. Start with [Saga],
/// [Idempotent] or [OutboxTemplate].
@NullMarked
package io.mainstay.transactions.spring;

import org.jspecify.annotations.NullMarked;
