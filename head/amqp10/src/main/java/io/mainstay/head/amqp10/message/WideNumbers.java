package io.mainstay.head.amqp10.message;

import org.apache.qpid.protonj2.types.Decimal128;
import org.apache.qpid.protonj2.types.Decimal32;
import org.apache.qpid.protonj2.types.Decimal64;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/// Formats the numbers that no type of header can hold.
final class WideNumbers {
    private WideNumbers() {}

    /// Returns `null` unless the value is a decimal, or an unsigned long of at least 2^63.
    static @Nullable String toText(@Nullable Object value) {
        return switch (value) {
            case UnsignedLong number when number.longValue() < 0 ->
                    Long.toUnsignedString(number.longValue());
            case Decimal32 number -> decimal(ByteBuffer.allocate(4).putInt(number.getBits()));
            case Decimal64 number -> decimal(ByteBuffer.allocate(8).putLong(number.getBits()));
            case Decimal128 number ->
                    decimal(
                            ByteBuffer.allocate(16)
                                    .putLong(number.getMostSignificantBits())
                                    .putLong(number.getLeastSignificantBits()));
            case null, default -> null;
        };
    }

    /// Decodes IEEE 754's binary integer decimal, of which protonj2 keeps only the bits.
    ///
    /// ```
    /// sign | exponent | coefficient
    /// sign | 11 | exponent | coefficient without its leading 100
    /// sign | 1111 | 0 for infinity, 1 for NaN
    /// ```
    private static String decimal(ByteBuffer encoded) {
        BigInteger bits = new BigInteger(1, encoded.array());
        int width = encoded.capacity() * Byte.SIZE;
        String sign = bits.testBit(width - 1) ? "-" : "";
        if (field(bits, width - 5, 4).intValue() == 0b1111) {
            return bits.testBit(width - 6) ? "NaN" : sign + "Infinity";
        }

        int digits = 9 * width / 32 - 2;
        int exponentBits = width / 16 + 6;
        int bias = (3 << (exponentBits - 3)) + digits - 2;
        boolean isLarge = field(bits, width - 3, 2).intValue() == 0b11;
        int coefficientBits = width - exponentBits - (isLarge ? 3 : 1);
        BigInteger coefficient = field(bits, 0, coefficientBits);
        if (isLarge) {
            coefficient = coefficient.setBit(coefficientBits + 2);
        }
        if (coefficient.compareTo(BigInteger.TEN.pow(digits)) >= 0) {
            coefficient = BigInteger.ZERO;
        }
        return sign
                + new BigDecimal(
                        coefficient, bias - field(bits, coefficientBits, exponentBits).intValue());
    }

    private static BigInteger field(BigInteger bits, int lowest, int count) {
        return bits.shiftRight(lowest).mod(BigInteger.TWO.pow(count));
    }
}
