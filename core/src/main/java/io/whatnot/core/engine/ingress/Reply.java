package io.whatnot.core.engine.ingress;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.observe.RecoveryProgress;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.KeyResultCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import java.util.List;

/** A reply queued on a client's control stream. Encoding is deferred until it is sent. */
sealed interface Reply {
    /** The approximate size of an answer without a listing. */
    int ANSWER_BYTES = 100;

    /** The approximate size in bytes. */
    default int bytes() {
        return ANSWER_BYTES;
    }

    /** The approximate size in a frame. It is larger than {@link #bytes} if the reply refers to data of the state. */
    default int sentBytes() {
        return bytes();
    }

    /** The answer to a call. */
    record OfAnswer(long call, Answer answer) implements Reply {
        @Override
        public int sentBytes() {
            return answer.result() instanceof Result.Keyed keyed
                    ? Math.toIntExact(KeyResultCodec.bytes(keyed.result()))
                    : ANSWER_BYTES;
        }

        V1.Answer encode() {
            return V1.Answer.newBuilder()
                    .setId(call)
                    .setResult(ResultCodec.encode(answer.result()))
                    .setTime(answer.timeMillis())
                    .setNotProposed(answer.notProposed())
                    .setCertainUntil(answer.certainUntilMillis())
                    .setReadersHaveIt(answer.readersHaveIt())
                    .build();
        }

        /** Encodes the answer now, so that its exact size is known. For answers that may be large. */
        Encoded encoded() {
            return new Encoded(encode());
        }
    }

    /** An answer that is already encoded. */
    record Encoded(V1.Answer answer) implements Reply {
        @Override
        public int bytes() {
            return answer.getSerializedSize();
        }
    }

    /** The outcome of a queued request. */
    record OfPush(Applied.Push push) implements Reply {
        V1.Push encode() {
            return V1.Push.newBuilder()
                    .setSession(push.id().session())
                    .setSequence(push.id().sequence())
                    .setResult(ResultCodec.encode(push.result()))
                    .build();
        }
    }

    /** The endpoints of the leader and the members. */
    record OfLeader(V1.Leader leader) implements Reply {}

    /** Builds a frame from the replies, in order, with the cluster's id and the revision that the node has applied. */
    static V1.ControlReply frame(long clusterId, State state, boolean isFull, List<Reply> replies) {
        V1.ControlReply.Builder frame = V1.ControlReply.newBuilder()
                .setClusterId(clusterId)
                .setRevision(state.revision())
                .setFeatureLevel(state.level())
                .setFull(isFull)
                .setOwnedMax(state.settings().ownedMax())
                .setRecoveryLeftMillis(RecoveryProgress.leftMillis(state, state.timeMillis()));
        for (Reply reply : replies) {
            switch (reply) {
                case OfAnswer answer -> frame.addAnswers(answer.encode());
                case Encoded encoded -> frame.addAnswers(encoded.answer);
                case OfPush push -> frame.addPushes(push.encode());
                case OfLeader news -> frame.setLeader(news.leader);
            }
        }
        return frame.build();
    }
}
