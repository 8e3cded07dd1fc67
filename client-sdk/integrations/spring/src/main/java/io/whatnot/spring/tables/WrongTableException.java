package io.whatnot.spring.tables;

/** A list has a name that is no table. */
public final class WrongTableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String action;

    WrongTableException(String problem, String action) {
        super(problem);
        this.action = action;
    }

    public String problem() {
        return String.valueOf(getMessage());
    }

    public String action() {
        return action;
    }
}
