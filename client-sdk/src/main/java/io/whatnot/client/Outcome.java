package io.whatnot.client;

/** The effect of a failed request. */
public enum Outcome {
    /** The request has no effect. */
    NOT_APPLIED,
    /** The request may have taken effect, or may still do so. */
    UNKNOWN
}
