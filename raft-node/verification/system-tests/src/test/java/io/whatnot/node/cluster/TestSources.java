package io.whatnot.node.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tests of all modules, as their sources declare them. */
final class TestSources {
    /** The tags whose tests .ci/run runs. It leaves out a test with any other tag. */
    private static final Set<String> TAGS_IN_CI = Set.of("slow", "faults", "releases", "containers");

    private static final Pattern TAG = Pattern.compile("@[\\w.]*Tag\\(\"(\\w+)\"\\)");
    private static final Pattern CLASS = Pattern.compile("(?m)^[\\w ]*class \\w+Test\\b");
    /** The formatter leaves no empty line between the annotations of a method and its name. */
    private static final Pattern METHOD = Pattern.compile("(?m)((?:^ +@.*\\n(?:.+\\n)*?)?)^ +void (\\w+)\\(");

    private static final Pattern TEST = Pattern.compile("@(\\w*Test|TestFactory)\\b");

    /** A class, or one of its methods. */
    record TestName(String type, @Nullable String method) {}

    private record Method(String name, boolean isRunByCi) {}

    /** Several modules can have a class of one name. */
    private final Map<String, List<Method>> methods = new HashMap<>();

    void add(Path file, String source) {
        int classAt = CLASS.matcher(source).results().findFirst().orElseThrow().start();
        boolean classRuns =
                !file.toString().contains("raft-node/verification/compare/") && runs(source.substring(0, classAt));
        List<Method> ofClass =
                methods.computeIfAbsent(file.getFileName().toString().replace(".java", ""), type -> new ArrayList<>());
        for (MatchResult method :
                METHOD.matcher(source.substring(classAt)).results().toList()) {
            if (TEST.matcher(method.group(1)).find()) {
                ofClass.add(new Method(method.group(2), classRuns && runs(method.group(1))));
            }
        }
    }

    private static boolean runs(String annotations) {
        return !annotations.contains("@Disabled")
                && TAG.matcher(annotations).results().allMatch(tag -> TAGS_IN_CI.contains(tag.group(1)));
    }

    boolean has(TestName test) {
        return test.method == null
                ? methods.containsKey(test.type)
                : named(test).findAny().isPresent();
    }

    /** For a class, whether CI runs any of its tests. */
    boolean isRunByCi(TestName test) {
        return named(test).anyMatch(Method::isRunByCi);
    }

    private Stream<Method> named(TestName test) {
        return methods.getOrDefault(test.type, List.of()).stream()
                .filter(method -> test.method == null || method.name.equals(test.method));
    }
}
