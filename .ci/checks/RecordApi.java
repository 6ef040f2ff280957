package checks;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Writes the classes of jars to one compressed jar, without code and private members. Arguments: {@code OUTPUT JAR...} */
final class RecordApi {
    private static final ClassTransform DECLARATIONS = ClassTransform.dropping(element -> switch (element) {
                case FieldModel field -> field.flags().has(AccessFlag.PRIVATE);
                case MethodModel method -> method.flags().has(AccessFlag.PRIVATE);
                default -> false;
            })
            .andThen(ClassTransform.transformingMethods(MethodTransform.dropping(CodeModel.class::isInstance)));

    private RecordApi() {}

    static void main(final String[] args) throws IOException {
        final ClassFile format = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);
        try (ZipOutputStream out = new ZipOutputStream(new GZIPOutputStream(Files.newOutputStream(Path.of(args[0]))))) {
            out.setLevel(Deflater.NO_COMPRESSION); // the classes compress much better together
            for (final String jar : Arrays.copyOfRange(args, 1, args.length)) {
                try (ZipFile in = new ZipFile(jar)) {
                    for (final ZipEntry entry : Collections.list(in.entries())) {
                        if (entry.getName().endsWith(".class")) {
                            final ZipEntry copy = new ZipEntry(entry.getName());
                            copy.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
                            out.putNextEntry(copy);
                            final byte[] bytes = in.getInputStream(entry).readAllBytes();
                            out.write(format.transformClass(format.parse(bytes), DECLARATIONS));
                        }
                    }
                }
            }
        }
    }
}
