package checks;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.reflect.AccessFlag;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Prints the types that users can name, except those in or below a package {@code internal}. Arguments: {@code JAR...} */
final class PublicTypes {
    private final Map<String, ClassModel> types = new TreeMap<>();

    private PublicTypes() {}

    static void main(final String[] jars) throws IOException {
        final PublicTypes all = new PublicTypes();
        for (final String jar : jars) {
            all.read(jar);
        }
        all.types.keySet().stream()
                .filter(all::isVisible)
                .forEach(name -> System.out.println(name.replace('/', '.')));
    }

    private void read(final String jar) throws IOException {
        try (ZipFile in = new ZipFile(jar)) {
            for (final ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().endsWith(".class") && !entry.getName().contains("/internal/")) {
                    final ClassModel type =
                            ClassFile.of().parse(in.getInputStream(entry).readAllBytes());
                    types.put(type.thisClass().asInternalName(), type);
                }
            }
        }
    }

    private boolean isVisible(final String name) {
        final ClassModel type = types.get(name);
        final Optional<InnerClassInfo> nesting = type.findAttribute(Attributes.innerClasses()).stream()
                .flatMap(attribute -> attribute.classes().stream())
                .filter(inner -> inner.innerClass().asInternalName().equals(name))
                .findAny();
        // The class file of a protected type has the flag PUBLIC too.
        return type.flags().has(AccessFlag.PUBLIC)
                && (nesting.isEmpty()
                        || nesting.get()
                                .outerClass()
                                .filter(outer -> isVisible(outer.asInternalName()))
                                .isPresent());
    }
}
