package io.mainstay.spring;

import io.mainstay.client.DocumentName;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;

import java.util.List;

/// The documents of one `mainstay:` location: either those of the active profiles, or the others.
final class ConfigImportResource extends ConfigDataResource {
    /// @param documents in ascending precedence
    /// @param isNamed whether the location names its document, which must then exist unless it is optional
    record Selection(List<DocumentName> documents, boolean isProfileSpecific, boolean isNamed) {}

    final ConfigImportSession session;
    final ConfigDataLocation location;
    final Selection selection;

    ConfigImportResource(
            ConfigImportSession session, ConfigDataLocation location, Selection selection) {
        this.session = session;
        this.location = location;
        this.selection = selection;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigImportResource resource
                && selection.equals(resource.selection);
    }

    @Override
    public int hashCode() {
        return selection.hashCode();
    }

    @Override
    public String toString() {
        return location.getValue() + (selection.isProfileSpecific ? " (profiles)" : "");
    }
}
