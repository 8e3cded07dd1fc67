package io.whatnot.spring.leases;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ResolvableType;

/**
 * The variables of an expression.
 *
 * @param indexes their positions among the values of a call
 * @param advice names them, for an error
 */
record Arguments(Map<String, Integer> indexes, IntFunction<ResolvableType> types, String advice) {
    /** The method's arguments by their names, and as {@code #p0} or {@code #a0}. */
    static Arguments of(AnnotatedMethod method) {
        int count = method.method().getParameterCount();
        String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method.declaringMethod());
        Map<String, Integer> indexes = new HashMap<>();
        for (int i = 0; i < count; i++) {
            indexes.putIfAbsent("p" + i, i);
            indexes.putIfAbsent("a" + i, i);
            if (names != null) {
                indexes.put(names[i], i);
            }
        }
        String advice;
        if (count == 0) {
            advice = "The method has no arguments";
        } else if (names == null) {
            advice = "The class does not have their names: compile it with -parameters, or write #p0 for the first";
        } else {
            advice = "Write one of #" + String.join(", #", names);
        }
        return new Arguments(
                indexes, i -> ResolvableType.forMethodParameter(method.method(), i, method.type()), advice);
    }

    /** The name of a job's bean, and the bean itself. */
    static Arguments ofJob(AnnotatedMethod method) {
        return new Arguments(
                Map.of("beanName", 0, "target", 1),
                i -> ResolvableType.forClass(i == 0 ? String.class : method.type()),
                "A job has #beanName, and #target for its bean");
    }

    int indexOf(String name) {
        Integer index = indexes.get(name);
        if (index == null) {
            throw new IllegalArgumentException("#" + name + " is no argument. " + advice);
        }
        return index;
    }

    ResolvableType typeOf(String name) {
        return types.apply(indexOf(name));
    }
}
