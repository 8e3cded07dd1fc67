package io.whatnot.core.state.session;

import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;

/**
 * The texts of stored refusals from {@link FeatureLevel#TWELFTH} on, where only the code and the details are state. A
 * node keeps the text in memory for a repeated request, but images leave it out. So replicas may have different texts,
 * and no decision may depend on one.
 */
public final class RefusalTexts {
    /** No limit counts the length of a text, so this bounds the memory that it takes. */
    private static final int LENGTH_MAX = 500;

    private static final String GAP = " ... ";

    private RefusalTexts() {}

    /** The result as an image has it. */
    public static Result without(Result result) {
        return result instanceof Refused refused ? withText(refused, "") : result;
    }

    /** A result from an image. A refusal gets a text that is made of its code and its details. */
    public static Result restored(long sequence, Result result) {
        if (!(result instanceof Refused refused)) {
            return result;
        }
        String cause = refused.detail() instanceof Detail.Ended ended ? " (" + ended.cause() + ")" : "";
        return withText(
                refused,
                "request " + sequence + " ended with " + refused.code() + cause + ". "
                        + refused.code().meaning() + " " + refused.code().remedy()
                        + " The original message is lost, because this node has loaded a snapshot since then");
    }

    /** The result as a session keeps it. A long text loses its middle, because its end often names the remedy. */
    static Result shortened(Result result) {
        if (!(result instanceof Refused refused)) {
            return result;
        }
        String text = refused.message();
        if (text.codePointCount(0, text.length()) <= LENGTH_MAX) {
            return result;
        }
        int half = (LENGTH_MAX - GAP.length()) / 2;
        String start = text.substring(0, text.offsetByCodePoints(0, half));
        return withText(refused, start + GAP + text.substring(text.offsetByCodePoints(text.length(), -half)));
    }

    private static Refused withText(Refused refused, String text) {
        return new Refused(refused.code(), text, refused.detail());
    }
}
