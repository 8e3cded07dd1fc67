package io.whatnot.core.state.lock;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.model.Target.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Answers;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/**
 * What a request costs does not grow with what has nothing to do with it. The cost is the memory that the thread allocates:
 * each lease that is looked at allocates something, and no other load of the machine changes it.
 */
class LockCostTest {
    private static final int MANY = 9_000;
    private static final int ROUNDS = 20;
    private static final Target READ = element("/read/a").shared();
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The least that it allocates, of a few times. */
    private static long bytes(Runnable requests) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < ROUNDS; i++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            requests.run();
            least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    private static Client holding(int leases) {
        Client ann = new Machine().open("ann");
        for (int i = 0; i < leases; i++) {
            Answers.granted(ann.lock(element("/held/" + i)));
        }
        return ann;
    }

    @Test
    void aGrantDoesNotLookAtAllThatItsOwnerHolds() {
        long few = bytes(lockAndRelease(holding(10)));
        long many = bytes(lockAndRelease(holding(MANY)));
        assertThat(many).isLessThan(4 * few);
    }

    private static Runnable lockAndRelease(Client client) {
        return () -> {
            Answers.granted(client.lock(element("/other")));
            Answers.done(client.release(client.last()));
        };
    }

    @Test
    void aPrefixDoesNotLookAtWhatItsOwnerHoldsElsewhere() {
        long few = bytes(lockPrefix(holding(10)));
        long many = bytes(lockPrefix(holding(MANY)));
        assertThat(many).isLessThan(4 * few);
    }

    private static Runnable lockPrefix(Client client) {
        Answers.granted(client.lock(element("/other/x")));
        return () -> {
            Answers.granted(client.lock(prefix("/other")));
            Answers.done(client.release(client.last()));
        };
    }

    @Test
    void aDropDoesNotLookAtTheLocksOfOtherNamespaces() {
        long few = bytes(dropInVain(10));
        long many = bytes(dropInVain(MANY));
        assertThat(many).isLessThan(4 * few);
    }

    @Test
    void theCostOfACachedLeaseDoesNotGrowWithTheOtherReaders() {
        assertThat(bytes(cacheCopyAndAdopt(reading(MANY / 3)))).isLessThan(4 * bytes(cacheCopyAndAdopt(reading(10))));
    }

    private static Runnable cacheCopyAndAdopt(Client client) {
        return () -> {
            LeaseId lease = Answers.granted(client.cache(READ)).id();
            LeaseId copy = Answers.granted(client.as("other").copy(lease, READ)).id();
            Answers.done(client.adopt(lease));
            Answers.done(client.release(copy));
            Answers.done(client.release(lease));
        };
    }

    @Test
    void aRepeatedWriteDoesNotLookAtAllLeasesThatItHasRecalled() {
        assertThat(bytes(writeInVain(reading(MANY / 3)))).isLessThan(4 * bytes(writeInVain(reading(10))));
    }

    private static Runnable writeInVain(Client client) {
        return () -> Answers.refused(ErrorCode.LOCKED, client.deleteAll("/read"));
    }

    private static Client reading(int readers) {
        Client ann = new Machine().found(FeatureLevel.TWELFTH).open("ann");
        for (int i = 0; i < readers; i++) {
            Answers.granted(ann.cache(READ));
        }
        return ann;
    }

    /** A drop that is refused, for somebody holds a lock there, while a session holds so many elsewhere. */
    private static Runnable dropInVain(int leasesElsewhere) {
        Machine machine = new Machine();
        Client ann = machine.open("ann");
        for (int i = 0; i < leasesElsewhere; i++) {
            Answers.granted(ann.lock(element("/held/" + i)));
        }
        Answers.granted(machine.open("bob").in("shop").lock(element("/a")));
        Client cid = machine.open("cid").in("shop");
        return () -> Answers.refused(ErrorCode.LOCKED, cid.dropNamespace());
    }
}
