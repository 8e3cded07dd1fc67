package io.whatnot.node.etcd.oracle;

/** Whatnot has not answered like etcd. */
final class Difference extends RuntimeException {
    private static final long serialVersionUID = 1;

    Difference(Object request, Object etcd, Object whatnot) {
        super("request: " + request + "\netcd:    " + etcd + "\nWhatnot: " + whatnot);
    }
}
