package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentTypes;
import io.mainstay.configuration.properties.PropertiesParser;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.configuration.properties.YamlFlattener;
import io.mainstay.head.http.router.BadRequestException;

import org.jspecify.annotations.Nullable;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringReader;
import java.util.Locale;
import java.util.Set;

import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;

/// Checks the syntax of YAML, properties, JSON and XML. An error message may quote the content.
final class DocumentSyntaxChecker {

    private static final Set<String> SYNTAXES = Set.of("yaml", "properties", "json", "xml");
    private static final PropertyLimits LIMITS = new PropertyLimits(200_000, 16 << 20, "");
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    /// The ends of Jackson's messages that name its own features.
    private static final String JACKSON_ADVICE =
            "( \\([^(]*\\[Source:|: enable `| \\(not recognized as).*";

    private DocumentSyntaxChecker() {}

    /// Returns the syntax that is checked; empty for none. The name counts if the type has no syntax,
    /// because Nacos's clients publish everything as `text` by default.
    static String syntaxOf(DocumentDraft draft) {
        String type = draft.metadata().type().toLowerCase(Locale.ROOT).replace("yml", "yaml");
        String syntax = SYNTAXES.contains(type) ? type : DocumentTypes.fromName(draft.key().name());
        return SYNTAXES.contains(syntax) && draft.metadata().encryptedDataKey().isEmpty()
                ? syntax
                : "";
    }

    static DocumentDraft requireValid(DocumentDraft draft) throws BadRequestException {
        SyntaxProblemJson problem = check(draft);
        if (problem != null) {
            throw new BadRequestException(
                    "syntax",
                    "syntax error in %s/%s%s: %s"
                            .formatted(
                                    draft.key().group(),
                                    draft.key().name(),
                                    problem.line() == 0 ? "" : ", line " + problem.line(),
                                    problem.message()),
                    "");
        }
        return draft;
    }

    /// Returns the first error, or `null`.
    static @Nullable SyntaxProblemJson check(DocumentDraft draft) {
        String text = draft.content().textWithoutMark().replaceAll("\r\n?", "\n");
        String syntax = syntaxOf(draft);
        if (!syntax.isEmpty() && text.indexOf(0) >= 0) {
            return new SyntaxProblemJson(
                    0, "the content has NUL characters: if it is UTF-16, convert it to UTF-8");
        }
        try {
            switch (syntax) {
                case "yaml" -> checkYaml(text);
                case "properties" -> PropertiesParser.read(text, LIMITS);
                case "json" -> checkJson(text);
                case "xml" -> checkXml(text);
                default -> {}
            }
            return null;
        } catch (PropertyFileException invalid) {
            return new SyntaxProblemJson(
                    Math.max(0, invalid.line()), String.valueOf(invalid.getMessage()));
        }
    }

    /// Accepts any tag, such as the `!SHARDING` of ShardingSphere.
    private static void checkYaml(String text) throws PropertyFileException {
        YamlFlattener.readVerbatimKeys(text, LIMITS);
        if (text.contains("@")) {
            try {
                // The flattener tolerates Maven's `@name@`, on which clients fail. YAML reserves
                // the backtick in the same places.
                YamlFlattener.readVerbatimKeys(text.replace('@', '`'), LIMITS);
            } catch (PropertyFileException reserved) {
                throw new PropertyFileException(
                        reserved.line(), "invalid YAML: quote a value that begins with '@'");
            }
        }
    }

    private static void checkJson(String text) throws PropertyFileException {
        try (JsonParser parser = JSON.createParser(text)) {
            if (parser.nextToken() == null || parser.skipChildren().nextToken() != null) {
                throw new PropertyFileException(
                        parser.currentLocation().getLineNr(),
                        "invalid JSON: expected exactly one value");
            }
        } catch (JacksonException invalid) {
            TokenStreamLocation location = invalid.getLocation();
            throw new PropertyFileException(
                    location == null ? 0 : location.getLineNr(),
                    "invalid JSON: "
                            + invalid.getOriginalMessage().replaceFirst(JACKSON_ADVICE, ""));
        }
    }

    /// Accepts a document type, as in MyBatis's files, but loads nothing that it refers to.
    private static void checkXml(String text) throws PropertyFileException {
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://xml.org/sax/features/external-general-entities", false);
            factory.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
            factory.setFeature(
                    "http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            factory.newSAXParser()
                    .parse(new InputSource(new StringReader(text)), new DefaultHandler());
        } catch (SAXException | IOException invalid) {
            throw new PropertyFileException(
                    invalid instanceof SAXParseException located ? located.getLineNumber() : 0,
                    "invalid XML: " + invalid.getMessage());
        } catch (ParserConfigurationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
