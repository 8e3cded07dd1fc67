package io.whatnot.hibernate.internal.stale;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class WeakIdentityMapTest {
    private final WeakIdentityMap<Object> map = new WeakIdentityMap<>();

    @Test
    void itAgreesWithAnIdentityMap() {
        List<?> equalKeys = Stream.generate(ArrayList::new).limit(3_000).toList();
        IdentityHashMap<Object, Integer> expected = new IdentityHashMap<>();
        Random random = new Random(1);
        for (int i = 0; i < 50_000; i++) {
            Object key = equalKeys.get(random.nextInt(equalKeys.size()));
            assertThat(map.get(key)).isEqualTo(expected.put(key, i));
            map.put(key, i);
            map.put(new Object(), i);
            if (i % 10_000 == 0) {
                System.gc();
            }
        }
    }

    @Test
    @Timeout(60)
    void itDropsReplacedValuesAndThoseOfDeadKeys() throws InterruptedException {
        WeakReference<Object> replaced = putNewValue(this);
        WeakReference<Object> orphaned = putNewValue(new Object());
        map.put(this, "new");
        while (!replaced.refersTo(null) || !orphaned.refersTo(null)) {
            Thread.sleep(1);
            System.gc();
            Stream.generate(Object::new).limit(1_000).forEach(key -> map.put(key, ""));
        }
        assertThat(map.get(this)).isEqualTo("new");
    }

    private WeakReference<Object> putNewValue(Object key) {
        Object value = new Object();
        map.put(key, value);
        return new WeakReference<>(value);
    }
}
