package io.whatnot.apicheck;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.ClassFilter;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The program behind scripts/checks/api: lists the changes that break programs of a release, at link time or at compile time. */
final class ApiComparison {
    private static final String ACCEPTED = "raft-node/verification/api-check/accepted-breaks.txt";

    /** Only Whatnot implements these interfaces, so they can get methods. */
    private static final Pattern PROVIDED =
            Pattern.compile("io\\.whatnot\\.(cache\\.CoherentCache(\\$Change|\\$Lookup)?"
                    + "|client\\.(Access|Admin|ClaimRequest|Cluster[A-Za-z]+|EventMultiplexer|KeptElement|Leadership.*|LeaseContext"
                    + "|LeaseRequest|Namespace.*|Peers.*|RateLimiter|Semaphore[A-Za-z]+|SubtreeCache(\\$Contents)?|Topic"
                    + "|TransactionRequest|WatchRequest|WatchSubscription))");

    private final Surface release;
    private final Surface today;
    private final SortedSet<String> breaks = new TreeSet<>();

    private ApiComparison(Surface release, Surface today) {
        this.release = release;
        this.today = today;
    }

    /** The arguments are built checkouts: today's, and that of the release. */
    public static void main(String[] checkouts) throws IOException {
        Set<String> breaks = breaks(Jars.of(Path.of(checkouts[1])), Jars.of(Path.of(checkouts[0])));
        List<String> accepted = Files.readAllLines(Path.of(checkouts[0], ACCEPTED)).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        if (!breaks.equals(Set.copyOf(accepted))) {
            breaks.stream().filter(each -> !accepted.contains(each)).forEach(each -> System.err.println("+ " + each));
            accepted.stream().filter(each -> !breaks.contains(each)).forEach(each -> System.err.println("- " + each));
            System.err.println("The changes that break programs of the release differ from " + ACCEPTED
                    + ". Accept one only if users gain, and give it an upgrade step in the changelog.");
            System.exit(1);
        }
        System.out.println("The API of the release is complete, apart from " + accepted.size() + " accepted changes.");
    }

    static Set<String> breaks(List<Path> releaseJars, List<Path> todaysJars) {
        ApiComparison comparison = new ApiComparison(new Surface(releaseJars), new Surface(todaysJars));
        comparison.compareTypes();
        for (JApiClass type : comparison.japicmp(releaseJars, todaysJars)) {
            comparison.collect(type);
        }
        return comparison.breaks;
    }

    /** japicmp knows neither our marks nor sealed types. */
    private void compareTypes() {
        Set<String> api = today.api();
        for (String type : release.api()) {
            if (today.contains(type) && !api.contains(type)) {
                breaks.add(type + ": was API, and is internal now");
            } else if (today.contains(type) && release.isOpen(type) && !today.isOpen(type)) {
                breaks.add(type + ": is sealed or final now");
            }
        }
    }

    private boolean isImplementedByUsers(String type) {
        return release.isOpen(type) && !PROVIDED.matcher(type).matches();
    }

    private List<JApiClass> japicmp(List<Path> releaseJars, List<Path> todaysJars) {
        Set<String> api = release.api();
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.getFilters().getIncludes().add((ClassFilter) type -> api.contains(type.getName()));
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(releaseJars.stream().map(Path::toString).toList());
        options.setNewClassPath(todaysJars.stream().map(Path::toString).toList());
        // Optional libraries, such as Spring, are not on the class path.
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        List<JApiClass> compared =
                new JarArchiveComparator(options).compare(archives(releaseJars), archives(todaysJars));
        if (api.isEmpty() || compared.size() != api.size()) {
            throw new IllegalStateException(
                    "japicmp compared " + compared.size() + " types, but the API has " + api.size());
        }
        return compared;
    }

    private static List<JApiCmpArchive> archives(List<Path> jars) {
        return jars.stream().map(jar -> new JApiCmpArchive(jar.toFile(), "")).toList();
    }

    private void collect(JApiClass type) {
        String name = type.getFullyQualifiedName();
        collect(name, "", type);
        collect(name, "", type.getSuperclass());
        type.getInterfaces().forEach(each -> collect(name, " as " + each.getFullyQualifiedName(), each));
        type.getFields().forEach(field -> collect(name, "." + field.getName(), field));
        type.getConstructors().forEach(constructor -> collect(name, "", constructor, constructor));
        type.getMethods().forEach(method -> {
            collect(name, "." + method.getName(), method, method);
            collect(name, "." + method.getName(), method, method.getReturnType());
        });
    }

    private void collect(String type, String name, JApiBehavior behavior, JApiCompatibility part) {
        String member = behavior.getParameters().stream()
                .map(JApiParameter::getType)
                .collect(Collectors.joining(", ", name + "(", ")"));
        collect(type, member, part);
        behavior.getParameters().forEach(parameter -> collect(type, member, parameter));
    }

    private void collect(String type, String member, JApiCompatibility part) {
        for (JApiCompatibilityChange change : part.getCompatibilityChanges()) {
            if (!(change.isBinaryCompatible() && change.isSourceCompatible()) && !isHarmless(type, change.getType())) {
                breaks.add(type + member + ": " + change.getType());
            }
        }
    }

    /** Changes that japicmp reports although they break no program. */
    private boolean isHarmless(String type, JApiCompatibilityChangeType change) {
        return switch (change) {
            // They clash only with a default of the same signature in an interface of the user.
            case METHOD_NEW_DEFAULT, METHOD_ABSTRACT_NOW_DEFAULT -> true;
            case METHOD_ADDED_TO_INTERFACE, METHOD_NOW_ABSTRACT, METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE ->
                !isImplementedByUsers(type);
            default -> false;
        };
    }
}
