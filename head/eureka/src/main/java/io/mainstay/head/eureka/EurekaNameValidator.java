package io.mainstay.head.eureka;

/// Validates service names and instance ids. Any printable string of bounded length is valid,
/// because clients use `:`, `#`, `[`, `?`, `/` and spaces.
final class EurekaNameValidator {

    private EurekaNameValidator() {}

    /// Returns `name` if it is valid.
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
