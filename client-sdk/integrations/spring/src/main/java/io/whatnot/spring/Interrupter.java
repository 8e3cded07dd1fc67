package io.whatnot.spring;

/** Interrupts the thread that created it, but only until its job has ended. */
final class Interrupter {
    private enum State {
        ARMED,
        FIRED,
        DISARMED
    }

    private final Thread thread = Thread.currentThread();
    private State state = State.ARMED;

    synchronized void fire() {
        if (state == State.ARMED) {
            state = State.FIRED;
            thread.interrupt();
        }
    }

    /** Fires, unless the job itself calls: a result informs it better than an interrupt. */
    void fireOrDisarm() {
        if (thread.equals(Thread.currentThread())) {
            disarm();
        } else {
            fire();
        }
    }

    /** Returns whether it has fired. Clears that interrupt, so that the next task of the thread does not get it. */
    synchronized boolean disarm() {
        boolean fired = state == State.FIRED;
        state = State.DISARMED;
        if (fired && thread.equals(Thread.currentThread())) {
            Thread.interrupted();
        }
        return fired;
    }
}
