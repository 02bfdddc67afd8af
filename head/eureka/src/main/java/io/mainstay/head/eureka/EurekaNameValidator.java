package io.mainstay.head.eureka;

/// What a service name or an instance id may be: anything printable of bounded length, because clients use `:`, `#`, `[`, `?`, `/` and spaces.
final class EurekaNameValidator {

    private EurekaNameValidator() {}

    /// Returns `name`.
    static String validate(String name) throws InvalidEurekaInputException {
        if (name.length() > EurekaLimits.MAX_NAME_LENGTH) {
            throw new InvalidEurekaInputException(
                    "Service name or instance id is too long: %d characters (max %d)."
                            .formatted(name.length(), EurekaLimits.MAX_NAME_LENGTH));
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (Character.isISOControl(c) || c == '\uFFFD') {
                throw new InvalidEurekaInputException(
                        "Service name or instance id contains a control character or invalid UTF-8.");
            }
        }
        return name;
    }
}
