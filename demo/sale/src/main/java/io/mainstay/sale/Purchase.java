package io.mainstay.sale;

/// A payment request.
///
/// @param order the order id
/// @param card the card number; a number that ends in an odd digit is declined
public record Purchase(String order, String card) {}
