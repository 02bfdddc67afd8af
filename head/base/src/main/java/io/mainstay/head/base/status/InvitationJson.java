package io.mainstay.head.base.status;

/// The values with which a new node joins.
public record InvitationJson(String address, String token, String note) {}
