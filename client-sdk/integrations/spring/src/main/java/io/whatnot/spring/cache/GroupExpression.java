package io.whatnot.spring.cache;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.SimpleEvaluationContext;

/** Names the group of a key by an expression in SpEL, whose root is the key. A key of several arguments is their array. */
public final class GroupExpression implements Function<Object, @Nullable Object> {
    private static final EvaluationContext CONTEXT = SimpleEvaluationContext.forReadOnlyDataBinding()
            .withInstanceMethods()
            .build();

    private final String property;
    private final SpelExpression expression;
    private final boolean takesArguments;

    /** @throws IllegalArgumentException if the text is no expression */
    public GroupExpression(String property, String text) {
        this.property = property;
        this.takesArguments = text.strip().startsWith("[");
        try {
            this.expression = new SpelExpressionParser().parseRaw(text);
        } catch (ExpressionException | IllegalStateException e) {
            throw new IllegalArgumentException("\"" + text + "\" is no expression of SpEL: " + e.getMessage(), e);
        }
        // Both would silently put keys into no group that the application evicts: an unknown variable is null.
        if (expression.getAST() instanceof Literal || text.matches("(?s)[^']*#(?!this).*")) {
            throw new IllegalArgumentException(
                    text
                            + " is a constant or has a variable, but must depend only on the key; write [0] for the first argument, or the name of a component, with quotes only in YAML");
        }
    }

    /** Spring's key for a single argument is that argument, and {@code [0]} of a string would be its first letter. */
    private @Nullable Object rootOf(Object key) {
        if (key instanceof SimpleKey simple) {
            return SpringKeyText.argumentsOf(simple);
        }
        return takesArguments
                        && !(key instanceof List<?>
                                || key instanceof Map<?, ?>
                                || key.getClass().isArray())
                ? List.of(key)
                : key;
    }

    @Override
    public @Nullable Object apply(Object key) {
        try {
            return expression.getValue(CONTEXT, rootOf(key));
        } catch (ExpressionException e) {
            throw new IllegalArgumentException(
                    property + " is \"" + expression.getExpressionString()
                            + "\", which must fit all keys of its cache, but fails for a "
                            + key.getClass().getName() + ": " + e.getMessage(),
                    e);
        }
    }
}
