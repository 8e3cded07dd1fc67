package io.whatnot.client.internal.base;

import com.google.protobuf.RuntimeVersion;
import io.whatnot.core.wire.Relocation;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says what is wrong with the libraries that an application's build has chosen, before they fail in their own words. */
public final class ClassPath {
    private static final String CLIENT_PROTOBUF = "4.28.3";
    /** JRaft's classes call a method that protobuf had removed for some versions. */
    private static final String NODE_PROTOBUF = "4.32.1";

    /** A class of each part. The others build on the first. */
    private static final List<String> NETTY = List.of(
            "io.netty.util.ReferenceCounted",
            "io.netty.buffer.ByteBuf",
            "io.netty.channel.Channel",
            "io.netty.handler.ssl.ClientAuth",
            "io.netty.handler.codec.http2.Http2Error");

    private static final List<String> GRPC =
            List.of("io.grpc.Status", "io.grpc.internal.GrpcUtil", "io.grpc.netty.NegotiationType");

    private ClassPath() {}

    /** What a client uses. */
    public enum Need {
        LOCAL,
        NETWORK,
        NODE
    }

    /**
     * Starts a client. Versions that merely differ are blamed only if that fails, because many such sets work.
     *
     * @throws IllegalStateException if the libraries don't fit
     */
    public static <T> T checked(Need need, Supplier<T> start) {
        requireOneWhatnot();
        if (Relocation.isActive()) {
            Relocation.configureNetty();
            return start.get();
        }
        requireProtobuf(need == Need.NODE ? NODE_PROTOBUF : CLIENT_PROTOBUF);
        List<String> netty = need == Need.LOCAL ? List.of() : versionsOf(NETTY);
        if (netty.stream().anyMatch(part -> part.startsWith("4.2."))
                && netty.get(0).startsWith("4.1.")) {
            throw mixed("Netty", netty, "io.netty");
        }
        try {
            return start.get();
        } catch (LinkageError e) {
            List<String> grpc = versionsOf(GRPC);
            if (grpc.size() < 2 && netty.size() < 2) {
                throw e;
            }
            IllegalStateException explained =
                    grpc.size() > 1 ? mixed("gRPC", grpc, "io.grpc") : mixed("Netty", netty, "io.netty");
            explained.addSuppressed(e); // Spring Boot would report a cause instead
            throw explained;
        }
    }

    private static void requireOneWhatnot() {
        ClassLoader loader = ClassPath.class.getClassLoader();
        if (loader.getResource("META-INF/whatnot-all/README") != null
                && loader.getResource("META-INF/maven/io.whatnot/whatnot-core/pom.properties") != null) {
            throw new IllegalStateException(
                    "the class path has whatnot-all, and also separate artifacts of Whatnot with the same classes: remove or exclude all dependencies of the group io.whatnot but whatnot-all");
        }
    }

    private static void requireProtobuf(String least) {
        int[] found = new int[3];
        String text;
        try {
            Class<?> version = RuntimeVersion.class; // the compiler would copy its constants
            found[0] = version.getField("MAJOR").getInt(null);
            found[1] = version.getField("MINOR").getInt(null);
            found[2] = version.getField("PATCH").getInt(null);
            text = found[0] + "." + found[1] + "." + found[2];
        } catch (ReflectiveOperationException e) {
            return; // a native image may hide the fields
        } catch (NoClassDefFoundError e) {
            text = "version 3 or older";
        }
        if (Arrays.compare(
                        found,
                        Stream.of(least.split("\\.", -1))
                                .mapToInt(Integer::parseInt)
                                .toArray())
                < 0) {
            throw unfit(
                    "Whatnot needs protobuf-java " + least + " or newer, but the class path has " + text,
                    "add that version of protobuf-java as a direct dependency");
        }
    }

    /**
     * The thread's context class loader if that knows Whatnot, and otherwise Whatnot's own. In an executable jar, the threads of the common
     * pool have one that knows only the launcher.
     */
    public static @Nullable ClassLoader contextLoader() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        try {
            if (Class.forName(ClassPath.class.getName(), false, context) == ClassPath.class) {
                return context;
            }
        } catch (ClassNotFoundException | LinkageError unknown) {
            // it gets the other
        }
        return ClassPath.class.getClassLoader();
    }

    /** The different versions in the manifests, in the order of the classes. */
    private static List<String> versionsOf(List<String> classes) {
        return classes.stream()
                .map(ClassPath::versionOf)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private static @Nullable String versionOf(String name) {
        try {
            return Class.forName(name, false, ClassPath.class.getClassLoader())
                    .getPackage()
                    .getImplementationVersion();
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }

    private static IllegalStateException mixed(String library, List<String> versions, String group) {
        return unfit(
                "the class path mixes the versions " + String.join(" and ", versions) + " of " + library,
                "give all artifacts of the group " + group + " one version");
    }

    private static IllegalStateException unfit(String problem, String remedy) {
        return new IllegalStateException(problem + ": " + remedy
                + ", or replace Whatnot's artifacts by io.whatnot:whatnot-all, which has its own libraries");
    }
}
