package io.whatnot.apicheck;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import javassist.bytecode.AnnotationsAttribute;
import javassist.bytecode.ClassFile;

/** The types that a set of jars shows to users, and which of them are API. Names are binary names, such as {@code a.B$C}. */
final class Surface {
    /** The annotations of {@code io.whatnot.core.annotation}. */
    enum Mark {
        PUBLIC_API("io.whatnot.core.annotation.PublicApi"),
        INTERNAL("io.whatnot.core.annotation.Internal");

        private final String annotation;

        Mark(String annotation) {
            this.annotation = annotation;
        }
    }

    private final Map<String, ClassFile> types = new HashMap<>();

    /** By the name of the package or type. */
    private final Map<String, Mark> marks = new HashMap<>();

    Surface(List<Path> jars) {
        jars.forEach(this::read);
    }

    SortedSet<String> api() {
        return visibleTypes(type -> markOf(type).equals(Optional.of(Mark.PUBLIC_API)));
    }

    SortedSet<String> packagesWithoutMark() {
        return visibleTypes(type -> !marks.containsKey(packageOf(type))).stream()
                .map(Surface::packageOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean contains(String type) {
        return types.containsKey(type);
    }

    /** Whether users can write a subtype, as far as the words final and sealed decide it. */
    boolean isOpen(String type) {
        ClassFile file = types.get(type);
        return file != null && !file.isFinal() && file.getAttribute("PermittedSubclasses") == null;
    }

    private SortedSet<String> visibleTypes(Predicate<String> wanted) {
        return types.keySet().stream()
                .filter(this::isVisible)
                .filter(wanted)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isVisible(String type) {
        ClassFile file = types.get(type);
        // A class file calls a nested type public also if it is protected.
        return file != null
                && Modifier.isPublic(file.getAccessFlags())
                && outerOf(type).map(this::isVisible).orElse(true);
    }

    private Optional<Mark> markOf(String type) {
        return Optional.ofNullable(marks.get(type))
                .or(() -> outerOf(type).flatMap(this::markOf))
                .or(() -> Optional.ofNullable(marks.get(packageOf(type))));
    }

    private static Optional<String> outerOf(String type) {
        return type.contains("$") ? Optional.of(type.substring(0, type.lastIndexOf('$'))) : Optional.empty();
    }

    static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('.'));
    }

    private void read(Path jar) {
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                if (entry.getName().endsWith(".class")) {
                    add(new ClassFile(new DataInputStream(new BufferedInputStream(file.getInputStream(entry)))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(jar + " can't be read", e);
        }
    }

    private void add(ClassFile file) {
        types.put(file.getName(), file);
        String marked = file.getName().replace(".package-info", "");
        if (file.getAttribute(AnnotationsAttribute.invisibleTag) instanceof AnnotationsAttribute annotations) {
            for (Mark mark : Mark.values()) {
                if (annotations.getAnnotation(mark.annotation) != null && marks.put(marked, mark) != null) {
                    throw new IllegalStateException(marked + " has both @PublicApi and @Internal; remove one of them");
                }
            }
        }
    }
}
