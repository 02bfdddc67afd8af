package io.mainstay.example.stream;

/// The JSON body of an order message.
///
/// @param failures the number of times that its payment fails before it succeeds
record Order(String id, String customer, int failures) {}
