package io.whatnot.spring.cache;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.SimpleEvaluationContext;

/** Names the group of a key by an expression in SpEL, whose root is the key. A key of several arguments is their array. */
public final class GroupExpression implements Function<Object, @Nullable Object> {
    private static final EvaluationContext CONTEXT = SimpleEvaluationContext.forReadOnlyDataBinding()
            .withInstanceMethods()
            .build();

    private final String property;
    private final Expression expression;

    /** @throws IllegalArgumentException if the text is no expression */
    public GroupExpression(String property, String text) {
        this.property = property;
        try {
            if (text.matches(
                    "(?s)[^']*#(?!root|this).*")) { // an unknown variable is null, which would put keys into no group
                throw new IllegalArgumentException(
                        "\"" + text
                                + "\" has a variable, but sees only the key; write [0] for the first of several arguments, or the name of a component");
            }
            this.expression = new SpelExpressionParser().parseExpression(text);
        } catch (ExpressionException | IllegalStateException e) {
            throw new IllegalArgumentException("\"" + text + "\" is no expression of SpEL: " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable Object apply(Object key) {
        try {
            return expression.getValue(
                    CONTEXT, key instanceof SimpleKey simple ? SpringKeyText.argumentsOf(simple) : key);
        } catch (ExpressionException e) {
            throw new IllegalArgumentException(
                    property + " is \"" + expression.getExpressionString()
                            + "\", which must fit all keys of its cache, but fails for a "
                            + key.getClass().getName() + ": " + e.getMessage(),
                    e);
        }
    }
}
