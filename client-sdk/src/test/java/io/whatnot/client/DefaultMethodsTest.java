package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a user's fake does if it implements only the abstract methods of an interface. */
final class DefaultMethodsTest {
    @Test
    void aMethodThatNothingCanReplaceNamesItselfAndTheClass() {
        Namespace fake = fake(Namespace.class, "unused");
        assertThatThrownBy(() -> fake.latch("/start", 3))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessage(fake.getClass().getName()
                        + " does not implement Namespace.latch(String, long); override this method in that class");
    }

    @Test
    void locksOfEveryConsistencyAreTheLinearizableOnes() throws InterruptedException {
        Result.Locks locks = new Result.Locks(new Revision(7), List.of(), List.of(), true);
        for (Consistency consistency : Consistency.values()) {
            assertThat(fake(Namespace.class, locks).locks("/", Scope.PREFIX, consistency))
                    .isSameAs(locks);
        }
    }

    @Test
    void theNamespaceOfTheClusterIsNeverGivenOutAsALocalOne() {
        Namespace shop = fake(Namespace.class, "shop");
        NamespaceManager fake = fake(NamespaceManager.class, shop);
        assertThat(fake.namespace("shop", Accuracy.RAFT).name()).isEqualTo("shop");
        assertThatThrownBy(() -> fake.namespace("shop", Accuracy.LOCAL))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("NamespaceManager.namespace(String, Accuracy)");
    }

    @Test
    void aFakeCanCreateAnswersWithoutAClusterTime() {
        Revision revision = new Revision(7);
        Actor session = new Actor("shop-1", 3);
        assertThat(new Result.Locks(revision, List.of(), List.of(), true))
                .isEqualTo(new Result.Locks(revision, 0, List.of(), List.of(), true));
        assertThat(new Result.SessionTrace(revision, session, 10_000, 4_000, List.of(), true))
                .isEqualTo(new Result.SessionTrace(revision, 0, session, 10_000, 4_000, List.of(), true));
    }

    /** Each abstract method returns the answer. */
    private static <T> T fake(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (fake, method, arguments) ->
                        method.isDefault() ? InvocationHandler.invokeDefault(fake, method, arguments) : answer));
    }
}
