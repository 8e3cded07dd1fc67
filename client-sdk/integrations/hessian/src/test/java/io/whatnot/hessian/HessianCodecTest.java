package io.whatnot.hessian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.caucho.hessian.io.HessianOutput;
import com.caucho.hessian.io.SerializerFactory;
import io.whatnot.client.Codec;
import io.whatnot.core.model.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects of registered types make the way there and back; nothing else does, whatever the bytes are. */
@Timeout(30)
final class HessianCodecTest {
    enum Currency {
        EUR,
        CHF {
            @Override
            boolean isRound() {
                return true;
            }
        };

        boolean isRound() {
            return false;
        }
    }

    static final class Line implements Serializable {
        private static final long serialVersionUID = 1L;
        String article = "apples";
        int count = 3;
    }

    @SuppressWarnings("serial") // Hessian asks each object, not the fields
    static final class Order implements Serializable {
        private static final long serialVersionUID = 1L;
        long number = 1L << 40;
        boolean isPaid = true;
        BigDecimal price = new BigDecimal("12.50");
        Currency currency = Currency.CHF;

        @Nullable
        List<Line> lines = List.of(new Line(), new Line());

        Line[] returned = {new Line()};

        @Nullable
        Set<String> tags = Set.of("fast");

        @Nullable
        Map<String, List<Integer>> sizes = Map.of("a", List.of(1, 2));

        byte[] picture = {1, 2, 3};
        String[] remarks = {"ä", "語"};
        Date sent = Date.from(Instant.ofEpochMilli(1_700_000_000_000L));
        Instant seen = Instant.ofEpochMilli(1_700_000_000_123L);
        LocalDate due = LocalDate.of(2026, 12, 24);
        Object anything = "text";

        @Nullable
        Line nothing;
    }

    /** Of which there must never be an instance. */
    static class Gadget implements Serializable {
        private static final long serialVersionUID = 1L;
        static final AtomicInteger MADE = new AtomicInteger();
        String command = "rm -r /";

        Gadget() {
            MADE.incrementAndGet();
        }
    }

    private final Codec<Order> orders = HessianCodec.of(Order.class, Line.class, Currency.class);
    private final Codec<Object> anything = HessianCodec.of(Object.class, Line.class);

    @Test
    void anObjectOfRegisteredTypesComesBackAsItWas() {
        Value value = orders.encode(new Order());
        assertThat(value.contentType()).isEqualTo("application/x-hessian");
        assertThat(orders.decode(value)).usingRecursiveComparison().isEqualTo(new Order());
    }

    @Test
    void anObjectThatIsThereTwiceIsReadAsTwo() {
        Line line = new Line();
        List<?> read = (List<?>) anything.decode(anything.encode(List.of(line, line)));
        assertThat(read)
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allSatisfy(each -> assertThat(each).usingRecursiveComparison().isEqualTo(line));
    }

    // ---- types that are not registered

    @Test
    void anUnregisteredTypeIsNotWritten() {
        assertThatThrownBy(() -> anything.encode(List.of(new Gadget())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("type " + Gadget.class.getName() + " is not registered")
                .hasMessageContaining("name it in HessianCodec.of(...)");
        assertThatThrownBy(() -> anything.encode(UUID.randomUUID()))
                .hasMessageContaining("java.util.UUID is not registered");
        Order order = new Order();
        order.anything = new Gadget();
        assertThatThrownBy(() -> orders.encode(order)).hasMessageContaining("is not registered");
    }

    @Test
    void aSubclassOfARegisteredTypeIsNotWritten() {
        Codec<Gadget> gadgets = HessianCodec.of(Gadget.class);
        Gadget sub = new Gadget() {};
        assertThatThrownBy(() -> gadgets.encode(sub)).hasMessageContaining("is not registered");
    }

    @Test
    void anUnregisteredTypeIsNotRead() throws IOException {
        Gadget gadget = new Gadget();
        for (Object hostile :
                List.of(gadget, List.of(gadget), Map.of(gadget, 1), new Object[] {gadget}, new Gadget[] {gadget})) {
            byte[] bytes = writtenByAnybody(hostile);
            int made = Gadget.MADE.get();
            assertThatThrownBy(() -> anything.decode(Value.of(bytes, "")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("Gadget is not registered");
            assertThat(Gadget.MADE).hasValue(made);
        }
    }

    @Test
    void anUnregisteredTypeInAFieldIsNotRead() throws IOException {
        Order order = new Order();
        order.lines = null;
        order.tags = null;
        order.sizes = null;
        order.anything = new Gadget();
        byte[] bytes = writtenByAnybody(order);
        int made = Gadget.MADE.get();
        assertThatThrownBy(() -> orders.decode(Value.of(bytes, "")))
                .hasStackTraceContaining("Gadget is not registered");
        assertThat(Gadget.MADE).hasValue(made);
    }

    /** Classes by which known attacks on Hessian begin, and some that come with it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "javax.swing.UIDefaults$ProxyLazyValue",
                "com.sun.rowset.JdbcRowSetImpl",
                "com.sun.org.apache.xalan.internal.xsltc.trax.TemplatesImpl",
                "javax.naming.ldap.Rdn$RdnEntry",
                "sun.print.UnixPrintService",
                "java.lang.Class",
                "java.lang.ProcessBuilder",
                "java.net.URL",
                "java.util.TreeMap",
                "java.util.PriorityQueue",
                "java.io.File",
                "java.io.InputStream",
                "com.caucho.hessian.io.HessianRemote",
                "com.caucho.hessian.io.ClassHandle"
            })
    void classesOfKnownAttacksAreNotRead(String type) {
        for (String tag : new String[] {"M", "V"}) {
            for (String prefix : new String[] {"", "["}) {
                byte[] bytes = bytes(tag, "t", length(prefix + type), prefix + type, "z");
                assertThatThrownBy(() -> anything.decode(Value.of(bytes, "")))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(type + " is not registered");
            }
        }
    }

    @Test
    void anObjectOfAnotherRegisteredTypeIsRefused() {
        Value line = HessianCodec.of(Line.class).encode(new Line());
        assertThatThrownBy(() -> orders.decode(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Line");
    }

    // ---- bytes that are to cost memory or time

    @Test
    void whatIsNestedDeeplyIsRefusedInBothDirections() {
        assertThatThrownBy(() -> anything.decode(Value.of(bytes("V".repeat(500_000)), "")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nested more than 50 levels deep");
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        assertThatThrownBy(() -> anything.encode(cycle))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("or contains itself");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[int", "[string", "[object", "java.util.HashSet"})
    void aListThatClaimsToBeEndlessIsRefused(String type) {
        String head = type.isEmpty() ? "V" : "Vt" + length(type) + type;
        assertThatThrownBy(() -> anything.decode(Value.of(bytes(head, "l\u007f\u00ff\u00ff\u00ff"), "")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("claims to have 2147483647 entries");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "V",
                "M",
                "VN",
                "MS\0\1a",
                "S\0\5ab",
                "s\0\0",
                "B\377\377",
                "I\0",
                "VR\0\0\0\0z",
                "r",
                "X\0\1a",
                "?",
                "VzV",
                "TT"
            })
    void halfAnObjectOrMoreThanOneIsRefused(String text) {
        assertThatThrownBy(() -> anything.decode(Value.of(bytes(text), "")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Sets that contain each other twice: their hash codes would take 2 to the power of 40 steps. */
    @Test
    void setsThatTakeForEverAreRefused() throws IOException {
        List<Object> root = new ArrayList<>();
        Map<Object, Object> a = new HashMap<>();
        Map<Object, Object> b = new HashMap<>();
        root.add(a);
        for (int i = 0; i < 40; i++) {
            Map<Object, Object> c = new HashMap<>();
            Map<Object, Object> d = new HashMap<>();
            c.put("x", 1);
            a.put("l", c);
            a.put("r", d);
            b.put("l", c);
            b.put("r", d);
            a = c;
            b = d;
        }
        byte[] bytes = writtenByAnybody(root);
        assertThatThrownBy(() -> anything.decode(Value.of(bytes, ""))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void whateverTheBytesAreOneExceptionIsAllThatComesOfIt() {
        long seed = 20_261_220;
        Random random = new Random(seed);
        byte[] good = orders.encode(new Order()).bytes();
        int refused = 0;
        for (int run = 0; run < 20_000; run++) {
            byte[] bytes = good.clone();
            for (int i = random.nextInt(4); i >= 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            byte[] cut = Arrays.copyOf(bytes, random.nextInt(10) == 0 ? random.nextInt(bytes.length) : bytes.length);
            try {
                orders.decode(Value.of(cut, ""));
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        assertThat(refused).as("with seed %d", seed).isGreaterThan(5_000);
    }

    // ---- what can't be registered

    static final class Ordered implements Serializable {
        private static final long serialVersionUID = 1;

        final LinkedHashMap<String, String> names = new LinkedHashMap<>();
    }

    static final class Numbered implements Serializable {
        private static final long serialVersionUID = 1;

        final Number number = 5;
    }

    @Test
    void aFieldThatCouldOnlyBeWrittenIsRefusedBeforeAnythingIsStored() {
        assertThatThrownBy(() -> HessianCodec.of(Object.class, Ordered.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("its field \"names\" is declared as java.util.LinkedHashMap")
                .hasMessageContaining("declare it as Map");
        assertThatThrownBy(() -> HessianCodec.of(Numbered.class)).hasMessageContaining("keep it as text");
        assertThatThrownBy(() -> HessianCodec.of(Short.class)).hasMessageContaining("use Integer");
        assertThatThrownBy(() -> anything.encode(ZoneOffset.UTC))
                .hasMessageContaining("java.time.ZoneOffset is not registered, and can't be");
    }

    record Point(int x) implements Serializable {}

    static final class Plain {}

    @Test
    void typesThatHessianCantReadAreNotRegistered() {
        assertThatThrownBy(() -> HessianCodec.of(Point.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Point can't be registered for Hessian: Hessian can't read records");
        assertThatThrownBy(() -> HessianCodec.of(Plain.class))
                .hasMessageContaining("does not implement java.io.Serializable");
        assertThatThrownBy(() -> HessianCodec.of(UUID.class)).hasMessageContaining("keep it as text");
        assertThatThrownBy(() -> HessianCodec.of(Serializable.class))
                .hasMessageContaining("register the classes of the objects themselves");
    }

    // ---- bytes that others have put

    /** As a client without this codec writes it. */
    private static byte[] writtenByAnybody(Object object) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        HessianOutput output = new HessianOutput(bytes);
        output.setSerializerFactory(new SerializerFactory());
        output.writeObject(
                object instanceof List<?> list
                        ? new ArrayList<>(list)
                        : object instanceof Map<?, ?> map ? new HashMap<>(map) : object);
        output.flush();
        return bytes.toByteArray();
    }

    private static byte[] bytes(String... parts) {
        return String.join("", parts).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String length(String text) {
        return "" + (char) (text.length() >> 8) + (char) (text.length() & 0xff);
    }
}
