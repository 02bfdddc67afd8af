package io.mainstay.sale;

/// Protects the order path from bots. To use a real captcha service, define a bean of this type; it
/// replaces the default, [Sums].
public interface Captcha {

    /// @param ticket identifies the question; the client sends it back with its solution
    record Question(String text, String ticket) {}

    Question ask();

    boolean isRight(String ticket, String answer);
}
