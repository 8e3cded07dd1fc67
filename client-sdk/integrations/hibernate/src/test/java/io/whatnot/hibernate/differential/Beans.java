package io.whatnot.hibernate.differential;

import jakarta.persistence.Convert;
import jakarta.persistence.Id;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.sql.Blob;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.proxy.HibernateProxy;

/** Reads and writes the fields of the model as its own methods would, and shows objects as texts. */
final class Beans {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> all = new ArrayList<>(type.getSuperclass() == null ? List.of() : fields(type.getSuperclass()));
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getName().startsWith("$")) {
                    field.setAccessible(true);
                    all.add(field);
                }
            }
            return all;
        }
    };

    private static final ClassValue<Map<String, Method>> ENHANCED = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getName().startsWith("$$_hibernate_"))
                    .collect(Collectors.toMap(Method::getName, method -> method, (one, other) -> one));
        }
    };

    private Beans() {}

    static List<Field> fields(Class<?> type) {
        return FIELDS.get(type);
    }

    static boolean isId(Field field) {
        return field.getName().equals("id") || field.isAnnotationPresent(Id.class);
    }

    static boolean isEntity(Class<?> type) {
        return isOfModel(type)
                && fields(type).stream().anyMatch(field -> field.getName().equals("name"));
    }

    static boolean isOfModel(Class<?> type) {
        return type.getPackageName().equals(Family.MODEL) && !type.isEnum() && !type.isArray();
    }

    /** Whether the database gives its elements in a certain order. */
    static boolean isOrdered(Field field) {
        return field.isAnnotationPresent(OrderColumn.class)
                || field.isAnnotationPresent(OrderBy.class)
                || field.isAnnotationPresent(Convert.class)
                || SortedSet.class.isAssignableFrom(field.getType());
    }

    static Object get(Object bean, Field field) {
        Object target = Hibernate.unproxy(bean);
        Method reader = ENHANCED.get(target.getClass()).get("$$_hibernate_read_" + field.getName());
        return call(() -> reader == null ? field.get(target) : reader.invoke(target));
    }

    static void set(Object bean, Field field, Object value) {
        Object target = bean instanceof HibernateProxy ? Hibernate.unproxy(bean) : bean;
        Method writer = ENHANCED.get(target.getClass()).get("$$_hibernate_write_" + field.getName());
        call(() -> {
            if (writer == null) {
                field.set(target, value);
                return null;
            }
            return writer.invoke(target, value);
        });
    }

    /** Leaves the fields without a value as the constructor has set them. */
    static Object create(Class<?> type, Map<Field, Object> values) {
        if (type.isRecord()) {
            return call(() -> type.getConstructors()[0].newInstance(
                    fields(type).stream().map(values::get).toArray()));
        }
        Object bean = call(() -> type.getConstructor().newInstance());
        values.forEach((field, value) -> set(bean, field, value));
        return bean;
    }

    private static Object call(Callable<Object> reflection) {
        try {
            return reflection.call();
        } catch (Exception e) {
            if (e instanceof InvocationTargetException && e.getCause() instanceof RuntimeException thrown) {
                throw thrown;
            }
            throw new AssertionError(e);
        }
    }

    /** @param depth 0 shows the id of an entity, 1 its fields, 2 also those of its neighbours. What that needs gets loaded */
    static String show(Object value, int depth) {
        return show(value, depth, true);
    }

    @SuppressWarnings("JavaUtilDate")
    private static String show(Object value, int depth, boolean isOrdered) {
        if (value instanceof Collection<?> elements) {
            Stream<String> texts = elements.stream().map(element -> show(element, depth));
            return (isOrdered ? texts : texts.sorted()).toList().toString();
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> show(entry.getKey(), 0) + "=" + show(entry.getValue(), depth))
                    .sorted()
                    .toList()
                    .toString();
        } else if (value != null && value.getClass().isArray()) {
            return show(
                    IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> Array.get(value, i))
                            .toList(),
                    depth);
        } else if (value != null && isOfModel(value.getClass())) {
            return showBean(value, depth);
        } else if (value instanceof Date time) {
            return "@" + time.getTime();
        } else if (value instanceof BigDecimal number) {
            return number.stripTrailingZeros().toPlainString();
        }
        return value instanceof Blob ? "a blob" : String.valueOf(value);
    }

    private static String showBean(Object bean, int depth) {
        boolean isEntity = isEntity(bean.getClass());
        if (isEntity && depth == 0) {
            return "#" + idOf(bean);
        }
        Class<?> type = Hibernate.unproxy(bean).getClass();
        return fields(type).stream()
                .map(field -> field.getName() + "=" + showField(bean, field, isEntity ? depth - 1 : depth))
                .collect(Collectors.joining(", ", type.getSimpleName() + "(", ")"));
    }

    private static String showField(Object bean, Field field, int depth) {
        boolean isPlural = !field.isAnnotationPresent(Convert.class)
                && !field.isAnnotationPresent(JdbcTypeCode.class)
                && (Collection.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType()));
        return isPlural && depth == 0 ? "..." : show(get(bean, field), depth, isOrdered(field));
    }

    /** Loads nothing. */
    private static String idOf(Object entity) {
        if (entity instanceof HibernateProxy proxy) {
            Object id = proxy.getHibernateLazyInitializer().getInternalIdentifier();
            return show(id, 0);
        }
        return fields(entity.getClass()).stream()
                .filter(Beans::isId)
                .map(field -> show(call(() -> field.get(entity)), 0))
                .collect(Collectors.joining(","));
    }
}
