package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.persistence.EntityManager;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;

/** Only Hibernate 6 lets a detached entity itself return to a session. */
@SuppressWarnings("deprecation")
final class ReattachedEntitiesTest extends JpaShop {
    private Product detached() {
        try (EntityManager own = factory.createEntityManager()) {
            return own.find(Product.class, 1L);
        }
    }

    private void sellByUpdate(Product product) {
        product.stock--;
        entities.unwrap(Session.class).update(product);
    }

    private void sellByLock(Product product) {
        entities.unwrap(Session.class).lock(product, LockMode.NONE);
        product.stock--;
    }

    @Test
    void anUpdateOfAnEntityFromBeforeTheLeaseIsRefused() {
        Product product = detached();
        otherProgram.update("update product set stock = 9 where id = 1");
        assertThatThrownBy(() -> shop.locked(1, () -> sellByUpdate(product)))
                .hasMessageContainingAll("stale entity", "merge");
        assertThat(stock(1)).isEqualTo(9);
    }

    @Test
    void soItIsIfTheLeaseFollowsTheUpdate() {
        Product product = detached();
        otherProgram.update("update product set stock = 9 where id = 1");
        assertThatThrownBy(() -> transact(() -> {
                    entities.unwrap(Session.class).update(product);
                    shop.locked(1, () -> product.stock--);
                }))
                .hasMessageContainingAll("stale entity", "merge");
    }

    @Test
    void anUpdateOfAnEntityFromUnderTheLeaseOrWithoutOneIsWritten() {
        shop.locked(1, () -> sellByUpdate(detached()));
        Product product = detached();
        transact(() -> sellByUpdate(product));
        assertThat(stock(1)).isEqualTo(8);
    }

    @Test
    void anEntityThatReturnsByALockIsCompared() {
        Product first = detached();
        Product second = detached();
        shop.locked(1, () -> sellByLock(first));
        assertThatThrownBy(() -> shop.locked(1, () -> sellByLock(second))).hasMessageContaining("stale entity");
        assertThat(stock(1)).isEqualTo(9);
    }
}
