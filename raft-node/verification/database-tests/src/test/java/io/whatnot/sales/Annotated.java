package io.whatnot.sales;

import io.whatnot.spring.WithLease;
import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** The steps that need a proxy. */
@Service
class Annotated {
    interface Work {
        void run() throws Exception;
    }

    @WithLease("/locks/#{#product}")
    void locked(int product, Work work) throws Exception {
        work.run();
    }

    @WithLease("/locks/#{#product}")
    @Transactional(transactionManager = "jpa", rollbackFor = Exception.class)
    void lockedWithJpa(int product, Work work) throws Exception {
        work.run();
    }

    @WithLease("/locks/#{#product}")
    @Transactional(transactionManager = "jdbc", rollbackFor = Exception.class)
    void lockedWithJdbc(int product, Work work) throws Exception {
        work.run();
    }

    record Committed(Runnable work) {}

    @TransactionalEventListener
    void after(Committed event) {
        event.work.run();
    }

    @Async("background")
    CompletableFuture<Void> async(Work work) throws Exception {
        work.run();
        return CompletableFuture.completedFuture(null);
    }
}
