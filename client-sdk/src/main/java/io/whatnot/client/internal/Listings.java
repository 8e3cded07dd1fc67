package io.whatnot.client.internal;

import io.whatnot.client.Consistency;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists elements, page by page.
 *
 * @param name the namespace
 */
record Listings(Requests requests, String name) {
    /** Returns the elements below a path at one revision. Starts again if the node no longer keeps that revision. */
    List<ElementView> all(AbsolutePath from, boolean recursive) throws InterruptedException {
        long giveUp = requests.context().requestDeadline();
        while (true) {
            try {
                List<ElementView> all = new ArrayList<>();
                forEach(from, recursive, all::add);
                return all;
            } catch (WhatnotException e) {
                if (e.code() != ErrorCode.VIEW_EXPIRED
                        || giveUp - requests.context().nanoTime() <= 0) {
                    throw e;
                }
            }
        }
    }

    /** Passes on the elements below a path at one revision, and keeps only one page. */
    void forEach(AbsolutePath from, boolean recursive, Consumer<? super ElementView> action)
            throws InterruptedException {
        Result.Page page = page(from, recursive, from, 0);
        page.elements().forEach(action);
        while (page.more()) {
            page = page(from, recursive, last(page), page.view());
            page.elements().forEach(action);
        }
    }

    /**
     * Reads the page of children that follows a page, or the first one. Goes on at the newest revision if
     * the view has expired. It uses the view while it can, because each new one displaces a view of another client.
     */
    Names nextChildren(AbsolutePath parent, @Nullable Names previous) throws InterruptedException {
        AbsolutePath after = previous == null ? parent : parent.resolve(previous.names.getLast());
        long view = previous == null ? 0 : previous.view;
        try {
            return Names.of(read(new Query.List(name, parent, false, false, after, Query.PAGE_MAX, view)));
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.VIEW_EXPIRED) {
                throw e;
            }
            return Names.of(read(new Query.List(name, parent, false, false, after, Query.PAGE_MAX, 0)));
        }
    }

    /** A page of children. Their names need far less memory than their paths, if the parent is deep. */
    record Names(List<SubPath> names, boolean more, long view) {
        static Names of(Result.Page page) {
            return new Names(
                    page.elements().stream()
                            .map(child -> SubPath.of(child.path().name()))
                            .toList(),
                    page.more(),
                    page.view());
        }
    }

    private static AbsolutePath last(Result.Page page) {
        return page.elements().getLast().path();
    }

    /** Reads a page with values. Later pages come from the first page's view, regardless of newer changes. */
    Result.Page page(AbsolutePath from, boolean recursive, AbsolutePath after, long view) throws InterruptedException {
        return read(new Query.List(name, from, recursive, true, after, Query.PAGE_MAX, view));
    }

    private Result.Page read(Query.List query) throws InterruptedException {
        Consistency consistency = query.view() == 0 ? Consistency.LINEARIZABLE : Consistency.NODE;
        return Errors.await(requests.read(query, consistency, Result.Page.class));
    }

    /** Returns the first children whose names have this beginning, without their values. */
    List<ElementView> children(AbsolutePath parent, String beginning, int limit, Consistency consistency)
            throws InterruptedException {
        List<ElementView> found = new ArrayList<>();
        AbsolutePath after = parent;
        if (!beginning.isEmpty()) {
            // "." and ".." are not names. The first name that begins with one of them continues with a space.
            String first = beginning.equals(".") || beginning.equals("..") ? beginning + " " : beginning;
            after = parent.resolve(SubPath.of(first)); // a page excludes its start path
            Errors.await(requests.read(new Query.Get(name, after), consistency, Result.Found.class))
                    .element()
                    .map(Listings::withoutValue)
                    .ifPresent(found::add);
            if (found.isEmpty() && hasChildren(after, consistency)) { // a parent of keys that is no key itself
                found.add(new ElementView(after, Value.NONE, 0, Revision.NONE, Revision.NONE, Actor.CLUSTER, 0, 0));
            }
        }
        while (true) { // long paths shorten a page
            Query query = new Query.List(name, parent, false, false, after, limit, 0);
            Result.Page page = Errors.await(requests.read(query, consistency, Result.Page.class));
            for (ElementView child : page.elements()) {
                if (found.size() == limit || !child.path().name().startsWith(beginning)) {
                    return found;
                }
                found.add(child);
                after = child.path();
            }
            if (found.size() == limit || !page.more()) {
                return found;
            }
        }
    }

    private boolean hasChildren(AbsolutePath path, Consistency consistency) throws InterruptedException {
        Query first = new Query.List(name, path, false, false, path, 1, 0);
        return !Errors.await(requests.read(first, consistency, Result.Page.class))
                .elements()
                .isEmpty();
    }

    private static ElementView withoutValue(ElementView element) {
        return new ElementView(
                element.path(),
                Value.NONE,
                element.version(),
                element.createRevision(),
                element.modRevision(),
                element.actor(),
                element.ttlMillis(),
                element.ephemeralSession());
    }
}
