package io.whatnot.build;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Removes the names of local variables from the libraries and the protocol's classes in a jar. They take room there and in the JVM's
 * memory. Stack traces keep their lines.
 */
public final class LocalVariableStripper extends ClassVisitor {
    private static final Pattern STRIPPED = Pattern.compile("(shaded|io/whatnot/core/protocol)/.*\\.class");

    private LocalVariableStripper(ClassWriter writer) {
        super(Opcodes.ASM9, writer);
    }

    /** Replaces the jar that the argument names. */
    public static void main(String[] arguments) throws IOException {
        ByteArrayOutputStream smaller = new ByteArrayOutputStream();
        try (ZipFile in = new ZipFile(arguments[0]);
                ZipOutputStream out = new ZipOutputStream(smaller)) {
            for (ZipEntry entry : in.stream().toList()) {
                byte[] content = in.getInputStream(entry).readAllBytes();
                ZipEntry copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal()); // the build is reproducible
                out.putNextEntry(copy);
                out.write(STRIPPED.matcher(entry.getName()).matches() ? strip(content) : content);
            }
        }
        Files.write(Path.of(arguments[0]), smaller.toByteArray());
    }

    private static byte[] strip(byte[] classFile) {
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(classFile).accept(new LocalVariableStripper(writer), 0);
        return writer.toByteArray();
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        return new MethodVisitor(api, super.visitMethod(access, name, descriptor, signature, exceptions)) {
            @Override
            public void visitLocalVariable(
                    String variable, String type, @Nullable String genericType, Label start, Label end, int index) {}
        };
    }
}
