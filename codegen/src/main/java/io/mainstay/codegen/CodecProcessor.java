package io.mainstay.codegen;

import io.mainstay.common.codec.Encoded;

import java.io.IOException;
import java.io.Writer;
import java.util.Set;

import javax.annotation.processing.AbstractProcessor;
import javax.annotation.processing.RoundEnvironment;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;

/// Writes the class `Name_Codec` for each [Encoded] type, or reports why its declaration is not a
/// valid format.
///
/// ```
/// declaration → FormatParser → Format → CodecSource → Java source
/// ```
public final class CodecProcessor extends AbstractProcessor {

    @Override
    public Set<String> getSupportedAnnotationTypes() {
        return Set.of(Encoded.class.getName());
    }

    @Override
    public SourceVersion getSupportedSourceVersion() {
        return SourceVersion.latestSupported();
    }

    @Override
    public boolean process(Set<? extends TypeElement> annotations, RoundEnvironment round) {
        for (TypeElement type :
                ElementFilter.typesIn(round.getElementsAnnotatedWith(Encoded.class))) {
            try {
                generate(type);
            } catch (InvalidFormatException e) {
                processingEnv.getMessager().printError(String.valueOf(e.getMessage()), type);
            } catch (IOException e) {
                processingEnv.getMessager().printError("Cannot write the codec: " + e, type);
            }
        }
        return false;
    }

    private void generate(TypeElement type) throws IOException {
        Elements elements = processingEnv.getElementUtils();
        Format format = new FormatParser(processingEnv.getTypeUtils()).parse(type);
        String name = elements.getBinaryName(type).toString().replace('$', '_') + "_Codec";
        String source = new CodecSource(format).generate(name);
        try (Writer file = processingEnv.getFiler().createSourceFile(name, type).openWriter()) {
            file.write(source);
        }
    }
}
