package io.whatnot.hibernate.differential;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** One session of a program, with at most one transaction. */
record Visit(int instance, String tenant, String user, boolean isStateless, List<Step> steps, End end) {
    enum End {
        COMMIT,
        ROLLBACK,
        NO_TRANSACTION
    }

    /** As the usual tenant and user. */
    Visit on(int other) {
        return new Visit(other, "acme", "a", isStateless, steps, end);
    }

    Visit with(List<Step> others) {
        return new Visit(instance, tenant, user, isStateless, others, end);
    }

    @Override
    public String toString() {
        return steps.stream()
                .map(step -> "    " + step.text().replace("\n", "\n    ") + "\n")
                .collect(Collectors.joining(
                        "",
                        "%s on instance %d, tenant %s, user %s {\n"
                                .formatted(isStateless ? "stateless session" : "session", instance, tenant, user),
                        "} " + end.name().toLowerCase(Locale.ROOT)));
    }
}
