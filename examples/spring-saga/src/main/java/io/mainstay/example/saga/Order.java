package io.mainstay.example.saga;

/// @param cents the amount to pay
public record Order(int id, String customer, long cents) {}
