package io.whatnot.node.port.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Empty;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares our methods and messages with those that jetcd was generated from. */
final class EtcdMessagesTest {
    private final Map<String, MethodDescriptor> theirs = Stream.of(
                    io.etcd.jetcd.api.RangeRequest.getDescriptor(),
                    io.etcd.jetcd.api.LeaderKey.getDescriptor(),
                    io.etcd.jetcd.api.lock.LockRequest.getDescriptor())
            .flatMap(message -> message.getFile().getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> !method.getName().equals("Progress")) // etcd has no such method
            .collect(Collectors.toMap(
                    method -> method.getService().getFullName() + "/" + method.getName(), method -> method));

    private final List<EtcdMethod<?>> ours = new TestNode().methods;
    private final Set<String> onlyOurs = new TreeSet<>();
    private final Set<Descriptor> compared = new HashSet<>();

    @Test
    void eachMethodOfJetcdIsServedOrRefused() {
        assertThat(ours).extracting(EtcdMethod::name).doesNotHaveDuplicates().containsAll(theirs.keySet());
        assertThat(ours.stream().flatMap(method -> method.routes().stream())).doesNotHaveDuplicates();
    }

    @Test
    void fieldsHaveTheSameNamesNumbersAndTypes() {
        for (EtcdMethod<?> method : ours) {
            MethodDescriptor their = theirs.get(method.name());
            if (their != null && !(method.request() instanceof Empty)) {
                assertThat(method.shape() == Shape.BOTH_STREAM)
                        .as(method.name())
                        .isEqualTo(their.isClientStreaming());
                assertThat(method.shape() != Shape.UNARY).as(method.name()).isEqualTo(their.isServerStreaming());
                compare(method.request().getDescriptorForType(), their.getInputType());
                compare(method.reply().getDescriptorForType(), their.getOutputType());
            }
        }

        assertThat(onlyOurs)
                .as("what jetcd lacks")
                .containsExactly(
                        "CORRUPT = 2",
                        "Compare.lease = 8",
                        "LEASE = 4",
                        "MemberListRequest.linearizable = 1",
                        "WatchCreateRequest.fragment = 8",
                        "WatchCreateRequest.watch_id = 7",
                        "WatchResponse.fragment = 7");
    }

    private void compare(Descriptor our, Descriptor their) {
        if (!compared.add(our)) {
            return;
        }
        assertThat(our.getName()).isEqualTo(their.getName());
        for (FieldDescriptor field : their.getFields()) {
            FieldDescriptor same = our.findFieldByNumber(field.getNumber());
            assertThat(same).as(field.getFullName()).isNotNull();
            assertThat(describe(same)).as(field.getFullName()).isEqualTo(describe(field));
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                compare(same.getMessageType(), field.getMessageType());
            } else if (field.getType() == FieldDescriptor.Type.ENUM) {
                assertThat(values(same)).containsAll(values(field));
                values(same).stream()
                        .filter(value -> !values(field).contains(value))
                        .forEach(onlyOurs::add);
            }
        }
        our.getFields().stream()
                .filter(field -> their.findFieldByNumber(field.getNumber()) == null)
                .forEach(field -> onlyOurs.add(our.getName() + "." + field.getName() + " = " + field.getNumber()));
    }

    private static String describe(FieldDescriptor field) {
        return (field.getContainingOneof() == null ? "" : "oneof ") + (field.isRepeated() ? "repeated " : "")
                + field.getType() + " " + field.getName();
    }

    private static List<String> values(FieldDescriptor field) {
        return field.getEnumType().getValues().stream()
                .map(value -> value.getName() + " = " + value.getNumber())
                .toList();
    }
}
