/// A flash sale built from stock Spring Boot services, each with its own database: product, order,
/// stock, payment and notification. The application name selects the service.
///
/// ```
/// buyers -> gateway -> product      the page, the captcha, the secret order path
///                   -> order        decrement the counter -> queue -> an order awaiting payment
///                   -> payment      TCC across stock, order and payment
///                         order     transactional message -> notification
/// ```
/// Start with [SaleService].
@NullMarked
package io.mainstay.sale;

import org.jspecify.annotations.NullMarked;
