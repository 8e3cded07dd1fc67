package io.whatnot.spring.cache;

import io.whatnot.cache.KeyText;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;

/**
 * The {@linkplain KeyText text} of a key that Spring has made of a method's arguments. It refuses none: arguments without a text all get
 * the same one, which only makes an eviction drop more keys. Processes of different versions must agree on the texts.
 */
public final class SpringKeyText implements Function<Object, String> {

    private final String cache;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    public SpringKeyText(String cache) {
        this.cache = cache;
    }

    @Override
    public String apply(@Nullable Object key) {
        if (key instanceof SimpleKey simple) {
            return apply(argumentsOf(simple));
        }
        if (key != null && key.getClass().isArray()) {
            return KeyText.of(
                    Arrays.stream(ObjectUtils.toObjectArray(key)).map(this).toList());
        }
        try {
            return KeyText.of(key);
        } catch (IllegalArgumentException e) {
            if (key != null && !hasWarned.getAndSet(true)) {
                Adapter.LOG.warn(
                        "the cache \"{}\" stays correct, but its evictions drop more keys than they name, because"
                                + " processes can't compare a {}. To avoid that, let the annotations name a key of strings,"
                                + " numbers, enums or records, such as key = \"#order.id\". Versions with different keys don't"
                                + " evict each other's entries, so give the cache a new name when you change its keys",
                        cache,
                        key.getClass().getName());
            }
            return KeyText.UNKNOWN;
        }
    }

    /** It has no accessor, and its hashCode and toString differ between processes as those of its elements do. */
    static @Nullable Object argumentsOf(SimpleKey key) {
        return new DirectFieldAccessor(key).getPropertyValue("params");
    }
}
