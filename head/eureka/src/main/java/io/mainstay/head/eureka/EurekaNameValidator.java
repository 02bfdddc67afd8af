package io.mainstay.head.eureka;

/// What a service name or an instance id may be: anything printable of bounded length, because clients use `:`, `#`, `[`, `?`, `/` and spaces.
final class EurekaNameValidator {

    private EurekaNameValidator() {}

    /// Returns `name`.
    static String validate(String name) throws InvalidEurekaInputException {
        if (name.length() > EurekaLimits.MAX_NAME_LENGTH) {
            throw new InvalidEurekaInputException(
                    "A name has %d characters; at most %d are allowed."
                            .formatted(name.length(), EurekaLimits.MAX_NAME_LENGTH));
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (Character.isISOControl(c) || c == '\uFFFD') {
                throw new InvalidEurekaInputException(
                        "A name holds a control character or bytes that are not UTF-8.");
            }
        }
        return name;
    }
}
