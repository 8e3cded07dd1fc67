package io.whatnot.hibernate.differential;

import java.util.List;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;

/**
 * What the steps of one visit work with.
 *
 * @param results those that the application reads again after the session has closed
 */
record Scope(Side side, SessionFactory factory, SharedSessionContract any, List<Object> results) {
    Session session() {
        return (Session) any;
    }

    StatelessSession stateless() {
        return (StatelessSession) any;
    }

    Object find(Class<?> type, int number) {
        Object id = Ids.of(type, number);
        return any instanceof Session session
                ? session.find(type, id)
                : stateless().get(type, id);
    }

    /** Shows a result now, and again after the session. */
    String show(Object result, int depth) {
        results.add(result);
        return Beans.show(result, any instanceof Session ? depth : Math.min(depth, 1));
    }
}
