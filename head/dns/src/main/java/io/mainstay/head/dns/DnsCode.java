package io.mainstay.head.dns;

/// The response codes (RFC 1035 and RFC 6891).
enum DnsCode {
    NO_ERROR(0),
    FORMAT_ERROR(1),
    SERVER_FAILURE(2),
    NAME_ERROR(3),
    NOT_IMPLEMENTED(4),
    REFUSED(5),
    BAD_VERSION(16);

    final int number;

    DnsCode(int number) {
        this.number = number;
    }

    boolean isAuthoritative() {
        return this == NO_ERROR || this == NAME_ERROR;
    }
}
