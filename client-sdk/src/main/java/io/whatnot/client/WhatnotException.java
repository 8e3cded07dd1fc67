package io.whatnot.client;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;

/** A request has failed: the cluster refused it, or did not answer in time. Some subclasses have more details. */
public class WhatnotException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final String explanation;
    private final Outcome outcome;
    private final transient Detail detail;

    /** For the library, and for tests of its users. */
    public WhatnotException(ErrorCode code, Outcome outcome, String message, Detail detail) {
        super(code + ": " + message + (outcome == Outcome.UNKNOWN ? " (it may have taken effect)" : ""));
        this.code = code;
        this.explanation = message;
        this.outcome = outcome;
        this.detail = detail;
    }

    /** For the library, and for tests of its users. */
    public WhatnotException(ErrorCode code, Outcome outcome, String message) {
        this(code, outcome, message, Detail.NONE);
    }

    /** The reason, as a code for programs. */
    public ErrorCode code() {
        return code;
    }

    /** The reason, as a text: the message without the code and the outcome. */
    public String explanation() {
        return explanation;
    }

    /** Whether the request may have had an effect. */
    public Outcome outcome() {
        return outcome;
    }

    /** More details of the refusal: for example the holders for LOCKED, or the current version for CONDITION_FAILED. */
    public Detail detail() {
        return detail == null ? Detail.NONE : detail;
    }
}
