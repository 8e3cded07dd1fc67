package io.whatnot.spring;

/** A property has a value that breaks a rule, or is missing. Spring Boot shows it with the way out: see {@link WrongPropertyAnalyzer}. */
public final class WrongPropertyException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    WrongPropertyException(String problem, String action) {
        super(problem + ". " + action);
        this.problem = problem;
        this.action = action;
    }

    /** What is wrong: names the property and the rule. */
    public String problem() {
        return problem;
    }

    /** What to do. */
    public String action() {
        return action;
    }
}
