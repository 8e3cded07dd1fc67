package io.whatnot.node.cluster;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the source of a fake for each public interface of an SDK, as a user's IDE does: with all abstract methods. */
final class Fakes {
    private Fakes() {}

    static String sourceFor(Jars jars) throws IOException, ClassNotFoundException {
        List<URL> urls = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (String jar : jars.clientClassPath().split(File.pathSeparator, -1)) {
            urls.add(Path.of(jar).toUri().toURL());
            try (JarFile file = new JarFile(jar)) {
                file.stream()
                        .map(JarEntry::getName)
                        .filter(name -> name.matches("io/whatnot/client/(?!internal/)[\\w/$]+\\.class"))
                        .forEach(name -> names.add(name.replace(".class", "").replace('/', '.')));
            }
        }
        StringBuilder source = new StringBuilder();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (String name : names) {
                Class<?> type = Class.forName(name, false, loader);
                if (type.isInterface() && !type.isSealed() && Modifier.isPublic(type.getModifiers())) {
                    source.append(fake(type));
                }
            }
        }
        return source.toString();
    }

    private static String fake(Class<?> type) {
        String variables = variables(type.getTypeParameters());
        String methods = Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .map(Fakes::method)
                .distinct()
                .collect(Collectors.joining());
        String name = type.getName().substring(type.getPackageName().length() + 1);
        return "class Fake" + name.replace("$", "") + variables + " implements " + name(type) + variables + " {\n"
                + methods + "}\n";
    }

    private static String method(Method method) {
        Type[] types = method.getGenericParameterTypes();
        String parameters = IntStream.range(0, types.length)
                .mapToObj(i -> name(types[i]) + " p" + i)
                .collect(Collectors.joining(", "));
        return "    @Override public " + variables(method.getTypeParameters()) + " "
                + name(method.getGenericReturnType()) + " " + method.getName() + "(" + parameters
                + ") { throw new UnsupportedOperationException(); }\n";
    }

    private static String variables(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Stream.of(variables).map(TypeVariable::getName).collect(Collectors.joining(", ", "<", ">"));
    }

    private static String name(Type type) {
        return type.getTypeName().replace('$', '.');
    }
}
