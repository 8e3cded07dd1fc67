package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.RelativePath;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.Optional;

/**
 * A path in a namespace. Immutable. Creating one sends no request and registers no element. Its methods work like those of {@link
 * Namespace}, for this path.
 *
 * @param namespace the namespace
 * @param path the path
 */
public record PathElement(Namespace namespace, AbsolutePath path) {
    /** The last section of the path; empty for the root. */
    public String name() {
        return path.name();
    }

    /** A path below this one. */
    public PathElement resolve(RelativePath below) {
        return new PathElement(namespace, path.resolve(below));
    }

    /** A path below this one, such as {@code a/b}. */
    public PathElement resolve(String below) {
        return resolve(RelativePath.parse(below));
    }

    /** The child with this name. */
    public PathElement child(SubPath name) {
        return new PathElement(namespace, path.resolve(name));
    }

    /** The parent; empty for the root. */
    public Optional<PathElement> parent() {
        return path.parent().map(above -> new PathElement(namespace, above));
    }

    /** A request for a lease on this path. */
    public LeaseRequest lease() {
        return namespace.lease(path.toString());
    }

    /** A watch of this path. */
    public WatchRequest watch() {
        return namespace.watch(path.toString());
    }

    /** Registers it and its missing parents. */
    public Revision register() throws InterruptedException {
        return namespace.register(path.toString());
    }

    /** Registers a child with a unique name. Later names sort after earlier ones. */
    public PathElement registerUnique() throws InterruptedException {
        return namespace.registerUnique(path.toString());
    }

    /** Registers a child with a unique name and a value. It can be ephemeral, or have a ttl. */
    public PathElement registerUnique(Value value, Put how) throws InterruptedException {
        return namespace.registerUnique(path.toString(), value, how);
    }

    /** Writes a text as the value. */
    public Result.Written put(String text) throws InterruptedException {
        return namespace.put(path.toString(), Value.of(text));
    }

    /** Writes a text as the value. */
    public Result.Written put(String text, Put how) throws InterruptedException {
        return namespace.put(path.toString(), Value.of(text), how);
    }

    /** Writes the value. */
    public Result.Written put(Value value) throws InterruptedException {
        return namespace.put(path.toString(), value);
    }

    /** Writes the value. */
    public Result.Written put(Value value, Put how) throws InterruptedException {
        return namespace.put(path.toString(), value, how);
    }

    /** The element at this path, linearizably; empty if there is none. */
    public Optional<ElementView> get() throws InterruptedException {
        return namespace.get(path.toString());
    }

    /** The element at this path; empty if there is none. */
    public Optional<ElementView> get(Consistency consistency) throws InterruptedException {
        return namespace.get(path.toString(), consistency);
    }

    /** Whether an element is registered here, linearizably. */
    public boolean exists() throws InterruptedException {
        return namespace.exists(path.toString());
    }

    /** The registered children, in order, all from one revision. */
    public List<PathElement> children() throws InterruptedException {
        return namespace.children(path.toString()).stream()
                .map(child -> new PathElement(namespace, child.path()))
                .toList();
    }

    /** Restarts the idle time of the element, so that it is not pruned. */
    public void touch() throws InterruptedException {
        namespace.touch(path.toString());
    }

    /** Sets the policy for idle elements at this path and below it. */
    public Revision prunePolicy(Prune policy) throws InterruptedException {
        return namespace.prunePolicy(path.toString(), policy);
    }

    /** Deletes the element. Refused while it has children. */
    public Revision delete() throws InterruptedException {
        return namespace.delete(path.toString());
    }

    /** {@code namespace:/path}. */
    @Override
    public String toString() {
        return namespace.name() + ":" + path;
    }
}
