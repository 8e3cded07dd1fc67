package io.whatnot.cache.internal.copy;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.Serializer;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import com.esotericsoftware.kryo.kryo5.objenesis.strategy.StdInstantiatorStrategy;
import com.esotericsoftware.kryo.kryo5.serializers.FieldSerializer;
import com.esotericsoftware.kryo.kryo5.util.Util;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes deep copies with Kryo, which needs neither {@code Serializable} nor a constructor. Kryo's defaults would share records, and lose the
 * fields of a subclass of a collection. So this class chooses how each class is copied, and refuses those that it does not know. For any thread.
 */
public final class Copier {
    /** Its message says what can't be copied. */
    public static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Refusal(String why) {
            super(why, null, false, false);
        }
    }

    /** A copy that works once must also work on a smaller stack. */
    private static final int DEPTH_MAX = 200;

    private static final int IDLE_MAX = 64;

    /** Kryo has a serializer for each of them that copies all of it. */
    private static final Set<Class<?>> KNOWN_TO_KRYO =
            Set.of(GregorianCalendar.class, BitSet.class, Optional.class, StringBuilder.class, StringBuffer.class);

    /** Kryo would drop the nanoseconds of the last. */
    private static final Set<Class<?>> DATES = Set.of(Date.class, java.sql.Date.class, Time.class, Timestamp.class);

    /** With Unsafe, Java would warn, or refuse each copy. Only libraries share this Kryo, which reads the property once. */
    private static final String UNSAFE = "kryo.unsafe";

    static {
        if (System.getProperty(UNSAFE) == null) {
            System.setProperty(UNSAFE, "false");
            Util.isUnsafeAvailable();
            System.clearProperty(UNSAFE);
        }
    }

    private final UnaryOperator<Object> plain;
    private final Queue<Run> idle = new ArrayBlockingQueue<>(IDLE_MAX);

    /** @param plain gets each part of an unknown class, and returns it, or what is copied in its place. It may throw a {@link Refusal} */
    public Copier(UnaryOperator<Object> plain) {
        this.plain = plain;
    }

    /** Returns a deep copy, or throws a {@link Refusal} if a part of the value can't be copied. */
    public Object copy(Object value) {
        Run run = Objects.requireNonNullElseGet(idle.poll(), Run::new);
        try {
            Object copy = run.copy(value);
            run.refills.forEach(Runnable::run);
            run.refills.clear();
            idle.offer(run);
            return copy;
        } catch (RuntimeException | LinkageError e) {
            Throwable cause = e;
            while (!(cause instanceof Refusal) && cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw cause instanceof Refusal refusal ? refusal : new Refusal(cause.toString());
        }
    }

    /** One thread uses it at a time. */
    final class Run extends Kryo {
        /** In a cycle, an element can get into a set before it has the fields of its hash. These fill such containers again, and check them. */
        final List<Runnable> refills = new ArrayList<>();

        /** Those of the classes that it has met. Programs compare them by identity, and share them without a cache too. */
        private final Set<Object> constants = Collections.newSetFromMap(new IdentityHashMap<>());

        private int nesting;

        Run() {
            setRegistrationRequired(false);
            setInstantiatorStrategy(new StdInstantiatorStrategy());
        }

        @Override
        public <T> T copy(T part) {
            if (part == null || Immutables.isImmutable(part.getClass())) {
                return part;
            } else if (Proxy.isProxyClass(part.getClass()) || part.getClass().isHidden()) {
                return share(part);
            } else if (++nesting > DEPTH_MAX) {
                throw new Refusal("its parts are nested more than " + DEPTH_MAX + " deep");
            }
            @SuppressWarnings("unchecked") // it stands for the part
            T copy = (T) copyPlain(plain.apply(part));
            nesting--;
            return copy;
        }

        private Object copyPlain(Object part) {
            if (Immutables.isImmutable(part.getClass())) {
                return part;
            }
            getSerializer(part.getClass()); // finds its constants
            return constants.contains(part) ? part : super.copy(part);
        }

        private void addConstantsOf(Class<?> type) {
            Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                    .flatMap(each -> Stream.of(each.getDeclaredFields()))
                    .filter(field -> Modifier.isStatic(field.getModifiers()) && Modifier.isFinal(field.getModifiers()))
                    .filter(Field::trySetAccessible)
                    .flatMap(field -> Stream.ofNullable(Immutables.read(field, type)))
                    .forEach(constants::add);
        }

        private <T> T share(T part) {
            if (!Immutables.isDeeplyImmutable(Objects.requireNonNull(part))) {
                Class<?> type = part.getClass();
                throw new Refusal((Proxy.isProxyClass(type)
                                ? "the proxy of " + type.getInterfaces()[0].getName()
                                : "the class " + type.getName())
                        + " is a resource, or has fields that are closed to Whatnot");
            }
            return part;
        }

        @Override
        @SuppressWarnings("rawtypes") // as Kryo declares it
        public Serializer getDefaultSerializer(Class type) {
            addConstantsOf(type);
            return serializerOf(type);
        }

        @SuppressWarnings("JavaUtilDate") // the users' values have dates
        private Serializer<?> serializerOf(Class<?> type) {
            if (type.isArray() || KNOWN_TO_KRYO.contains(type) || EnumSet.class.isAssignableFrom(type)) {
                return super.getDefaultSerializer(type);
            } else if (DATES.contains(type)) {
                return new OnlyCopying(date -> ((Date) date).clone());
            } else if (type == Map.entry(1, 1).getClass()) {
                return new OnlyCopying(entry -> Map.entry(
                        copy(((Map.Entry<?, ?>) entry).getKey()), copy(((Map.Entry<?, ?>) entry).getValue())));
            }
            UnaryOperator<Object> own = type.isRecord() ? recordCopier(type) : Containers.copierOf(type, this);
            if (own != null) {
                return new OnlyCopying(own);
            } else if (type.getName().startsWith("org.hibernate.")
                    || AutoCloseable.class.isAssignableFrom(type)
                    || !Immutables.fieldsOf(type).stream().allMatch(Field::trySetAccessible)) {
                return new OnlyCopying(this::share);
            }
            FieldSerializer.FieldSerializerConfig all = new FieldSerializer.FieldSerializerConfig();
            all.setIgnoreSyntheticFields(false);
            all.setExtendedFieldNames(true);
            FieldSerializer<Object> byFields = new FieldSerializer<>(this, type, all);
            return !Set.class.isAssignableFrom(type) && !Map.class.isAssignableFrom(type)
                    ? byFields
                    : new OnlyCopying(original -> {
                        Object copy = byFields.copy(this, original);
                        refills.add(() -> Containers.requireFindable(copy));
                        return copy;
                    });
        }

        private UnaryOperator<Object> recordCopier(Class<?> type) {
            try {
                RecordComponent[] components = type.getRecordComponents();
                Constructor<?> canonical = type.getDeclaredConstructor(
                        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
                Field[] fields = new Field[components.length];
                for (int i = 0; i < fields.length; i++) {
                    fields[i] = type.getDeclaredField(components[i].getName());
                }
                AccessibleObject.setAccessible(fields, true);
                canonical.setAccessible(true);
                return original -> copyRecord(original, fields, canonical);
            } catch (ReflectiveOperationException e) {
                throw new Refusal(e.toString());
            }
        }

        /** A constructor may change what it gets. Doing that twice could give another value. */
        private Object copyRecord(Object original, Field[] fields, Constructor<?> canonical) {
            @Nullable Object[] parts = new Object[fields.length];
            Object copy;
            try {
                for (int i = 0; i < parts.length; i++) {
                    Object part = Immutables.read(fields[i], original);
                    parts[i] = part == null ? null : copy(part);
                }
                copy = canonical.newInstance(parts);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
            for (int i = 0; i < parts.length; i++) {
                if (!Objects.deepEquals(parts[i], Immutables.read(fields[i], copy))) {
                    throw new Refusal("the constructor of "
                            + original.getClass().getName() + " changes its " + fields[i].getName());
                }
            }
            known(original, copy);
            return copy;
        }

        /** For a copy that exists only after its parts, which is too late for {@link #reference}. */
        @SuppressWarnings("unchecked") // Kryo's map has no types
        private void known(Object original, Object copy) {
            getOriginalToCopyMap().put(original, copy);
        }
    }

    private static final class OnlyCopying extends Serializer<Object> {
        private final UnaryOperator<Object> copier;

        OnlyCopying(UnaryOperator<Object> copier) {
            this.copier = copier;
        }

        @Override
        public Object copy(Kryo kryo, Object original) {
            return copier.apply(original);
        }

        @Override
        public void write(Kryo kryo, Output output, Object object) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Object read(Kryo kryo, Input input, Class<?> type) {
            throw new UnsupportedOperationException();
        }
    }
}
