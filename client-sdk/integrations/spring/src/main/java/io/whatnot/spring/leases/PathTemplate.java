package io.whatnot.spring.leases;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.SubPath;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.temporal.Temporal;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeLocator;

/** A path with expressions, such as {@code /stock/#{#id}}. No argument can add a section, or make the path invalid. */
final class PathTemplate {
    /** Their texts are the same in every process, and don't change. That of an entity or an array may give two callers two locks. */
    private static final List<Class<?>> NAMES = List.of(
            CharSequence.class,
            Number.class,
            Character.class,
            Boolean.class,
            Enum.class,
            UUID.class,
            URI.class,
            Temporal.class);

    private final String template;
    private final AnnotatedMethod method;
    private final List<Expression> parts;
    private final Arguments arguments;
    /** The parts that are only an argument, with its index. They need no evaluation. */
    private final IdentityHashMap<Expression, Integer> plainArguments = new IdentityHashMap<>();
    /** Keeps what Spring has found by reflection, for all calls. */
    private final StandardEvaluationContext shared = new StandardEvaluationContext();

    /** Throws an {@link IllegalArgumentException} or an exception of the parser if it can't work. */
    PathTemplate(String template, AnnotatedMethod method, ConfigurableBeanFactory beans) {
        Expression parsed = new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
        this.template = template;
        this.method = method;
        this.parts = parsed instanceof CompositeStringExpression all ? List.of(all.getExpressions()) : List.of(parsed);
        this.arguments = new Arguments(method);
        shared.setBeanResolver(new BeanFactoryResolver(beans));
        shared.setTypeLocator(new StandardTypeLocator(method.type().getClassLoader()));
        ExpressionCheck check = new ExpressionCheck(arguments, shared.getTypeLocator(), beans);
        parts.forEach(part -> check(part, check));
        path(expression -> "x");
    }

    private void check(Expression part, ExpressionCheck check) {
        if (part instanceof SpelExpression expression) {
            Class<?> type = check.typeOf(expression.getAST());
            if (type != null && !type.isInterface() && !isName(type)) {
                throw new IllegalArgumentException(noName(expression, type));
            }
            if (expression.getAST() instanceof VariableReference variable) {
                plainArguments.put(
                        part, arguments.indexOf(variable.toStringAST().substring(1)));
            }
        } else if (part.getExpressionString().matches("(?s).*[#{}].*")) {
            throw new IllegalArgumentException(
                    "the path \"" + template + "\" has #, { or } outside of an expression, so all calls"
                            + " would take the same lock. Write an argument as in /stock/#{#id}");
        }
    }

    AbsolutePath fill(@Nullable Object[] values) {
        try {
            return path(expression -> SubPath.escape(name(expression, valueOf(expression, values)))
                    .name());
        } catch (IllegalArgumentException | EvaluationException e) {
            throw new IllegalArgumentException(
                    "the call of " + method.name() + " has no path for \"" + template + "\": " + e.getMessage(), e);
        }
    }

    private @Nullable Object valueOf(SpelExpression expression, @Nullable Object[] values) {
        Integer index = plainArguments.get(expression);
        if (index != null) {
            return values[index];
        }
        StandardEvaluationContext context = new StandardEvaluationContext() {
            @Override
            public @Nullable Object lookupVariable(String name) {
                return values[arguments.indexOf(name)];
            }
        };
        shared.applyDelegatesTo(context);
        return expression.getValue(context);
    }

    private AbsolutePath path(Function<SpelExpression, String> escaped) {
        StringBuilder text = new StringBuilder();
        for (Expression part : parts) {
            text.append(
                    part instanceof SpelExpression expression ? escaped.apply(expression) : part.getExpressionString());
        }
        return AbsolutePath.parse(
                text.length() <= SubPath.BYTES_MAX / 3 ? text.toString() : shortened(text.toString()));
    }

    /** A section can have several parts, which may be too long together. */
    private static String shortened(String path) {
        return Stream.of(path.split("/", -1))
                .map(section -> section.getBytes(StandardCharsets.UTF_8).length > SubPath.BYTES_MAX
                        ? SubPath.escape(section).name()
                        : section)
                .collect(Collectors.joining("/"));
    }

    private static String name(Expression expression, @Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException(expression.getExpressionString()
                    + " is null. Pass a value, or give it a default, as in #{#id ?: 'none'}");
        }
        if (!isName(value.getClass())) {
            throw new IllegalArgumentException(noName(expression, value.getClass()));
        }
        if (value instanceof BigDecimal number && Math.abs(number.scale()) <= SubPath.BYTES_MAX) {
            return number.stripTrailingZeros().toPlainString();
        }
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
    }

    private static boolean isName(Class<?> type) {
        for (Class<?> name : NAMES) {
            if (name.isAssignableFrom(type)) {
                return true;
            }
        }
        return false;
    }

    private static String noName(Expression expression, Class<?> type) {
        return expression.getExpressionString() + " has the type " + type.getSimpleName()
                + ", whose text may differ between calls."
                + " Name a text, a number, an enum or a UUID of it, as in #{#order.id}, or call toString()";
    }
}
