package io.whatnot.spring.leases;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.SubPath;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.BaseStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.ResolvableType;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeLocator;
import org.springframework.util.ClassUtils;
import org.springframework.util.CollectionUtils;

/** A path with expressions, such as {@code /stock/#{#id}}. No argument can add a section, or make the path invalid. A collection gives one path for each of its elements. */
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
    PathTemplate(String template, AnnotatedMethod method, Arguments arguments, ConfigurableBeanFactory beans) {
        Expression parsed = new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
        this.template = template;
        this.method = method;
        this.parts = parsed instanceof CompositeStringExpression all ? List.of(all.getExpressions()) : List.of(parsed);
        this.arguments = arguments;
        shared.setBeanResolver(new BeanFactoryResolver(beans));
        shared.setTypeLocator(new StandardTypeLocator(method.type().getClassLoader()));
        ExpressionCheck check = new ExpressionCheck(arguments, shared.getTypeLocator(), beans);
        parts.forEach(part -> check(part, check));
        paths(expression -> Set.of("x"));
    }

    private void check(Expression part, ExpressionCheck check) {
        if (part instanceof SpelExpression expression) {
            Class<?> type = check.typeOf(expression.getAST());
            if (type != null && !type.isInterface() && !isName(type) && !isPlural(type)) {
                throw new IllegalArgumentException(noName(expression, type));
            }
            if (expression.getAST() instanceof VariableReference variable) {
                String name = variable.toStringAST().substring(1);
                plainArguments.put(part, arguments.indexOf(name));
                checkElements(expression, arguments.typeOf(name));
            }
        } else if (part.getExpressionString().matches("(?s).*[#{}].*")) {
            throw new IllegalArgumentException(
                    "the path \"" + template + "\" has #, { or } outside of an expression, so all calls"
                            + " would take the same lock. Write an argument as in /stock/#{#id}");
        }
    }

    private static void checkElements(Expression expression, ResolvableType plural) {
        ResolvableType declared = plural.isArray()
                ? plural.getComponentType()
                : plural.asCollection().getGeneric();
        Class<?> element = ClassUtils.resolvePrimitiveIfNecessary(declared.toClass());
        if (element != Object.class && !element.isInterface() && !isName(element)) {
            throw new IllegalArgumentException(noElementName(expression, element));
        }
    }

    List<AbsolutePath> fill(@Nullable Object[] values) {
        try {
            return paths(expression -> sections(expression, valueOf(expression, values)));
        } catch (IllegalArgumentException | EvaluationException e) {
            throw new IllegalArgumentException(
                    method.name() + " has no path for \"" + template + "\": " + e.getMessage(), e);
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

    private List<AbsolutePath> paths(Function<SpelExpression, Set<String>> sections) {
        List<String> texts = List.of("");
        for (Expression part : parts) {
            Set<String> choices = part instanceof SpelExpression expression
                    ? sections.apply(expression)
                    : Set.of(part.getExpressionString());
            long count = (long) texts.size() * choices.size();
            if (count > LeaseCommand.TARGETS_MAX) {
                throw new IllegalArgumentException("it gives " + count + " paths, but a lease can have at most "
                        + LeaseCommand.TARGETS_MAX + ". Split the work, or lock their parent with prefix = true");
            }
            List<String> longer = new ArrayList<>((int) count);
            texts.forEach(text -> choices.forEach(choice -> longer.add(text.concat(choice))));
            texts = longer;
        }
        List<AbsolutePath> paths = new ArrayList<>(texts.size());
        texts.forEach(
                text -> paths.add(AbsolutePath.parse(text.length() <= SubPath.BYTES_MAX / 3 ? text : shortened(text))));
        return paths;
    }

    private static Set<String> sections(Expression expression, @Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException(expression.getExpressionString()
                    + " is null. Pass a value, or give it a default, as in #{#id ?: 'none'}");
        } else if (isName(value.getClass())) {
            return Set.of(section(value));
        } else if (!isPlural(value.getClass())) {
            throw new IllegalArgumentException(noName(expression, value.getClass()));
        }
        Set<String> sections = new LinkedHashSet<>();
        for (Object element : value instanceof Collection<?> all ? all : CollectionUtils.arrayToList(value)) {
            if (element == null) {
                throw new IllegalArgumentException(
                        expression.getExpressionString() + " contains null. Remove that element");
            } else if (!isName(element.getClass())) {
                throw new IllegalArgumentException(noElementName(expression, element.getClass()));
            }
            sections.add(section(element));
        }
        return Collections.unmodifiableSet(sections);
    }

    /** A section can have several parts, which may be too long together. */
    private static String shortened(String path) {
        return Stream.of(path.split("/", -1))
                .map(section -> section.getBytes(StandardCharsets.UTF_8).length > SubPath.BYTES_MAX
                        ? SubPath.escape(section).name()
                        : section)
                .collect(Collectors.joining("/"));
    }

    private static String section(Object name) {
        String text = switch (name) {
            case BigDecimal number
            when Math.abs(number.scale()) <= SubPath.BYTES_MAX ->
                number.stripTrailingZeros().toPlainString();
            case Enum<?> constant -> constant.name();
            default -> name.toString();
        };
        return SubPath.escape(text).name();
    }

    /** Bytes and characters are parts of one value. */
    private static boolean isPlural(Class<?> type) {
        return Collection.class.isAssignableFrom(type)
                || (type.isArray() && type != byte[].class && type != char[].class);
    }

    private static boolean isName(Class<?> type) {
        for (Class<?> name : NAMES) {
            if (name.isAssignableFrom(type)) {
                return true;
            }
        }
        return false;
    }

    /** The text of several values would be one lock that excludes no other set of them. */
    private static String noName(Expression expression, Class<?> type) {
        boolean hasSeveral = type.isArray()
                || Stream.of(Iterable.class, Iterator.class, Map.class, BaseStream.class)
                        .anyMatch(each -> each.isAssignableFrom(type));
        return expression.getExpressionString() + " has the type " + type.getSimpleName()
                + ", whose text may differ between calls. "
                + (hasSeveral
                        ? "Name a text, or a collection to lock each of its elements, as in #{#cart.keySet()}"
                        : "Name a text, a number, an enum or a UUID of it, as in #{#order.id}, or call toString()");
    }

    private static String noElementName(Expression expression, Class<?> type) {
        return expression.getExpressionString() + " has elements of the type " + type.getSimpleName()
                + ", whose text may differ between calls. Name a text, a number, an enum or a UUID of each, as in"
                + " #{#orders.![id]}";
    }
}
