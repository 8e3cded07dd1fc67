package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a {@link TransactionRequest}. It works like the method of {@link Namespace} with the same name, with the same
 * conditions and locks. The owner is that of the transaction. The methods throw a PathException for an invalid path.
 *
 * @param kind the kind of operation
 * @param path the path
 * @param value the value to write; null if the operation writes none
 * @param how the options; {@link Put} says which ones each operation takes
 */
public record Op(Kind kind, AbsolutePath path, @Nullable Value value, Put how) {
    /** The kinds of operations. */
    public enum Kind {
        /** See {@link Op#get}. */
        GET,
        /** See {@link Op#put}. */
        PUT,
        /** See {@link Op#register}. */
        REGISTER,
        /** See {@link Op#registerUnique}. */
        REGISTER_UNIQUE,
        /** See {@link Op#delete}. */
        DELETE,
        /** See {@link Op#deleteRecursive}. */
        DELETE_RECURSIVE
    }

    public Op {
        if (how.owner() != null) {
            throw new IllegalArgumentException("an operation can't have an owner; set the owner of the transaction");
        }
        if (value != null && kind != Kind.PUT && kind != Kind.REGISTER_UNIQUE) {
            throw new IllegalArgumentException(kind + " of " + path + " has a value, but writes none; pass null");
        }
        if (kind == Kind.GET && !how.equals(Put.with())) {
            throw new IllegalArgumentException("GET of " + path + " has options, but takes none; pass Put.with()");
        }
    }

    private Op(Kind kind, String path, @Nullable Value value, Put how) {
        this(kind, AbsolutePath.parse(path), value, how);
    }

    /** Reads an element: {@link Result.Found}. */
    public static Op get(String path) {
        return new Op(Kind.GET, path, null, Put.with());
    }

    /** Writes an element's value: {@link Result.Written}. */
    public static Op put(String path, Value value) {
        return put(path, value, Put.with());
    }

    /** Writes an element's value: {@link Result.Written}. */
    public static Op put(String path, Value value, Put how) {
        return new Op(Kind.PUT, path, value, how);
    }

    /** Registers an element and its missing parents: {@link Result.Done}. */
    public static Op register(String path) {
        return register(path, Put.with());
    }

    /** Registers an element and its missing parents: {@link Result.Done}. The only option is the lease. */
    public static Op register(String path, Put how) {
        return new Op(Kind.REGISTER, path, null, how);
    }

    /** Registers a child with a unique name, which is in {@link Result.Registered}. */
    public static Op registerUnique(String parent, Value value) {
        return registerUnique(parent, value, Put.with());
    }

    /** Registers a child with a unique name, which is in {@link Result.Registered}. It can be ephemeral, or have a ttl. */
    public static Op registerUnique(String parent, Value value, Put how) {
        return new Op(Kind.REGISTER_UNIQUE, parent, value, how);
    }

    /** Deletes an element without children: {@link Result.Deleted}. */
    public static Op delete(String path) {
        return delete(path, Put.with());
    }

    /** Deletes an element without children: {@link Result.Deleted}. */
    public static Op delete(String path, Put how) {
        return new Op(Kind.DELETE, path, null, how);
    }

    /** Deletes an element and everything below it: {@link Result.Deleted}. */
    public static Op deleteRecursive(String path) {
        return deleteRecursive(path, Put.with());
    }

    /** Deletes an element and everything below it: {@link Result.Deleted}. */
    public static Op deleteRecursive(String path, Put how) {
        return new Op(Kind.DELETE_RECURSIVE, path, null, how);
    }
}
