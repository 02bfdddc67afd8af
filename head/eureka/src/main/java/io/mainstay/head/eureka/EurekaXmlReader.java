package io.mainstay.head.eureka;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// Parses an instance from the XML that older clients send. Rejects any DTD, so no entity is ever
/// expanded.
final class EurekaXmlReader {

    private static final XMLInputFactory FACTORY = factory();

    private EurekaXmlReader() {}

    private static XMLInputFactory factory() {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_REPLACING_ENTITY_REFERENCES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        return factory;
    }

    static InstanceDocument readInstance(byte[] body) throws InvalidEurekaInputException {
        try {
            XMLStreamReader reader =
                    FACTORY.createXMLStreamReader(new ByteArrayInputStream(body), null);
            try {
                return read(reader);
            } finally {
                reader.close();
            }
        } catch (XMLStreamException cause) {
            int line = cause.getLocation() == null ? 0 : cause.getLocation().getLineNumber();
            throw new InvalidEurekaInputException(
                    "The body is not valid XML (line %d).".formatted(line), cause);
        }
    }

    private static InstanceDocument read(XMLStreamReader reader)
            throws XMLStreamException, InvalidEurekaInputException {
        InstanceDocument document = new InstanceDocument();
        boolean root = false;
        while (reader.hasNext()) {
            switch (reader.next()) {
                case XMLStreamConstants.DTD, XMLStreamConstants.ENTITY_REFERENCE ->
                        throw new InvalidEurekaInputException(
                                "XML DTDs and entity references are not allowed.");
                case XMLStreamConstants.START_ELEMENT -> {
                    if (!reader.getLocalName().equals("instance")) {
                        throw new InvalidEurekaInputException(
                                "The root element is not <instance>.");
                    }
                    root = true;
                    readElement(reader, document, null, 1);
                }
                default -> {
                    // Skip whitespace, comments and processing instructions around the root.
                }
            }
        }
        if (!root) {
            throw new InvalidEurekaInputException("The body is empty.");
        }
        return document;
    }

    /// Reads to the end of the current element. `path` is `null` for the root.
    private static void readElement(
            XMLStreamReader reader, InstanceDocument document, @Nullable String path, int depth)
            throws XMLStreamException, InvalidEurekaInputException {
        if (depth > EurekaLimits.MAX_DEPTH) {
            throw new InvalidEurekaInputException(
                    "The XML is nested more than " + EurekaLimits.MAX_DEPTH + " levels deep.");
        }
        if (path != null) {
            document.beginObject(path);
            for (int i = 0; i < reader.getAttributeCount(); i++) {
                document.put(
                        path + ".@" + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
            }
        }
        StringBuilder text = new StringBuilder();
        boolean leaf = true;
        while (true) {
            switch (reader.next()) {
                case XMLStreamConstants.START_ELEMENT -> {
                    leaf = false;
                    String name = XStreamNameCodec.decode(reader.getLocalName());
                    readElement(
                            reader, document, path == null ? name : path + "." + name, depth + 1);
                }
                case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA ->
                        text.append(reader.getText());
                case XMLStreamConstants.ENTITY_REFERENCE ->
                        throw new InvalidEurekaInputException(
                                "XML entity references are not allowed.");
                case XMLStreamConstants.END_ELEMENT -> {
                    if (path != null && leaf) {
                        put(document, path, text);
                    } else if (path != null && InstanceDocument.mustBeScalar(path)) {
                        throw new InvalidEurekaInputException(
                                "%s must be a scalar value.".formatted(path));
                    }
                    return;
                }
                default -> {
                    // Skip comments and processing instructions.
                }
            }
        }
    }

    private static void put(InstanceDocument document, String path, StringBuilder text)
            throws InvalidEurekaInputException {
        boolean emptyObject =
                switch (path) {
                    case "metadata", "leaseInfo", "dataCenterInfo", "dataCenterInfo.metadata" ->
                            true;
                    default -> false;
                };
        if (!emptyObject) {
            boolean isMetadata = path.contains("metadata.");
            document.put(path, isMetadata ? text.toString() : text.toString().strip());
        }
    }
}
