package io.whatnot.spring.leases;

import java.util.HashMap;
import java.util.Map;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ResolvableType;

/** The variables of an expression: the method's arguments by their names, and as {@code #p0} or {@code #a0}. */
final class Arguments {
    private final AnnotatedMethod method;
    private final Map<String, Integer> indexes = new HashMap<>();
    private final String known;

    Arguments(AnnotatedMethod method) {
        this.method = method;
        int count = method.method().getParameterCount();
        String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method.declaringMethod());
        for (int i = 0; i < count; i++) {
            indexes.putIfAbsent("p" + i, i);
            indexes.putIfAbsent("a" + i, i);
            if (names != null) {
                indexes.put(names[i], i);
            }
        }
        if (count == 0) {
            known = "The method has no arguments";
        } else if (names == null) {
            known = "The class does not have their names: compile it with -parameters, or write #p0 for the first";
        } else {
            known = "Write one of #" + String.join(", #", names);
        }
    }

    int indexOf(String name) {
        Integer index = indexes.get(name);
        if (index == null) {
            throw new IllegalArgumentException("#" + name + " is no argument. " + known);
        }
        return index;
    }

    ResolvableType typeOf(String name) {
        return ResolvableType.forMethodParameter(method.method(), indexOf(name), method.type());
    }
}
