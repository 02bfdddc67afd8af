package io.mainstay.sale;

import org.springframework.boot.context.properties.ConfigurationProperties;

/// The settings shared by all services: `sale.*`.
///
/// @param node the address of the node's admin API
/// @param transactions the address of the node's transaction API
/// @param amount the number of items in stock
/// @param cents the price of one item
/// @param opensAtMs the opening time, in Unix ms
/// @param secret the key from which the secret order path is derived
/// @param payWithinMs the payment deadline, after which an unpaid order releases its item
/// @param forgetful plants a bug: the stock service does not release cancelled reservations
@ConfigurationProperties("sale")
public record Terms(
        String node,
        String transactions,
        String product,
        int amount,
        long cents,
        long opensAtMs,
        String secret,
        long payWithinMs,
        boolean forgetful) {

    /// Returns the secret path that accepts orders for the product once the sale is open.
    String way() {
        return "/orders/" + Seal.of(secret, "way of " + product);
    }

    /// Returns the name of the counter of items left to order.
    String counter() {
        return "sale." + product;
    }
}
