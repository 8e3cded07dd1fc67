package io.whatnot.core.testing;

import io.whatnot.core.model.Command;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Target;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The requests of a workload's clients that cache leases. They also adopt and copy what they must not, and give their
 * owners the names of cached leases.
 */
final class CachingRequests {
    private final SplittableRandom random;
    private final Alphabet alphabet;
    /** How rarely a client uses the owner of a cached lease for anything. */
    private final int misuse;

    CachingRequests(SplittableRandom random, Alphabet alphabet) {
        this.random = random;
        this.alphabet = alphabet;
        this.misuse = random.nextBoolean() ? 4 : 40;
    }

    /** An ordinary owner, or that of a lease that the client holds or is about to ask for. */
    String owner(Client client, long sequence) {
        if (random.nextInt(misuse) != 0) {
            return alphabet.owner();
        }
        long lease = random.nextInt(3) == 0 ? sequence + random.nextInt(3) : client.lease();
        return LeaseCommand.ownerOfCached(new LeaseId(client.session, lease));
    }

    Request next(Client client) {
        long sequence = client.take();
        return client.request(sequence, owner(client, sequence), command(client));
    }

    private Command command(Client client) {
        int choice = client.holdsSomething() ? random.nextInt(4) : random.nextInt(20);
        if (choice == 0) {
            return new LeaseCommand.Adopt(client.lease());
        }
        if (choice == 1) {
            return copy(client);
        }
        List<Target> targets = random.nextInt(3) == 0 ? shared(alphabet.targets()) : alphabet.targets();
        return new LeaseCommand.Acquire(
                alphabet.namespace(), targets, 0, alphabet.waitMillis(), alphabet.label(), true, 0);
    }

    /** Mostly with the targets of the original. */
    private Command copy(Client client) {
        long lease = client.lease();
        LeaseCommand.Acquire original = client.askedFor(lease);
        if (original == null || original.isClaim() || random.nextInt(10) == 0) {
            original = new LeaseCommand.Acquire(alphabet.namespace(), alphabet.targets(), 0, 0, "");
        }
        return new LeaseCommand.Acquire(
                original.namespace(),
                shared(original.targets()),
                0,
                alphabet.waitMillis(),
                alphabet.label(),
                false,
                lease);
    }

    private static List<Target> shared(List<Target> targets) {
        return targets.stream().map(Target::shared).toList();
    }
}
