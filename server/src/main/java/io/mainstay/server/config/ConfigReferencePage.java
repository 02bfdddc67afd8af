package io.mainstay.server.config;

import io.mainstay.common.setting.Setting;

/// Generates the Markdown reference page of all configuration keys.
public final class ConfigReferencePage {

    private ConfigReferencePage() {}

    public static String render() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Setting setting : SettingsCatalog.mainstay().all()) {
            page.append(
                    "| `%s` | %s | %s | `%s` | %s |%n"
                            .formatted(
                                    setting.key(),
                                    setting.defaultValue().isEmpty()
                                            ? ""
                                            : "`" + setting.defaultValue() + "`",
                                    setting.allowedText(),
                                    setting.environmentName(),
                                    setting.description()
                                            + (setting.secret()
                                                    ? " Secret: shown as `***`."
                                                    : "")));
        }
        return page.toString();
    }

    private static final String INTRODUCTION =
            """
            # Configuration

            Generated from the settings that the modules declare (`Setting`); a test keeps it up to date.

            Every key can be set as a flag (`-X http.port=8080`), an environment variable (`MAINSTAY_HTTP_PORT=8080`) or a
            line in a YAML file (`http.port: 8080`, nested or dotted). A flag overrides a variable, a variable overrides the file,
            and the file overrides the default. The file is the one given with `--config`, or `mainstay.yaml` in the working
            directory. Unknown keys and invalid values are rejected, and the error names their origin. Sizes accept `KiB`,
            `MiB` and `GiB`. A change needs a restart.

            `mainstay config show --effective --origin` shows the effective values, and `mainstay config explain KEY` describes one key.

            | key | default | allowed | variable | description |
            |---|---|---|---|---|
            """;
}
