package io.whatnot.sales;

/** The moment at which an operator revokes the lease of one sale. The program then continues, as it would after a pause. */
record Loss(long sale, Moment moment) {
    enum Moment {
        AFTER_THE_GRANT,
        BEFORE_THE_READ,
        BEFORE_THE_WRITE,
        AFTER_THE_WRITE,
        IN_THE_FLUSH,
        /** The sale has committed by then if its transaction is inside the lock. */
        BEFORE_THE_RELEASE
    }
}
