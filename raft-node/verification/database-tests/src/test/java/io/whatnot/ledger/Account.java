package io.whatnot.ledger;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** Each change writes one new, random stamp into all parts of an account. So any read of any part names the change that it shows. */
@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
@NaturalIdCache
class Account {
    static final int COUNT = 30;

    @Id
    int id;

    int changes;

    @NaturalId(mutable = true)
    long stamp;

    @ElementCollection
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<Long> stamps = new HashSet<>();

    @OneToMany(mappedBy = "account")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<Receipt> receipts = new HashSet<>();

    @Embeddable
    record BalanceId(int account, String currency) {}

    @Entity(name = "Balance")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Balance {
        @EmbeddedId
        BalanceId id;

        long stamp;
    }

    /** The database's own history of the commits. Only the latest of an account refers to it. */
    @Entity(name = "Receipt")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Receipt {
        @Id
        long stamp;

        @Version
        int version;

        int changes;

        @ManyToOne(fetch = FetchType.LAZY)
        Account account;
    }
}
