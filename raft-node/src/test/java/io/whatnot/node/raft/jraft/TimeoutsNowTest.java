package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import io.whatnot.node.raft.NoContext;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** A leader that stops asks another node to take over. That node may be stopping too. */
final class TimeoutsNowTest {
    private boolean stopping;

    /** Asks to take over, and returns whether the node agrees. */
    private boolean agrees(Runnable election) {
        RaftServerService jraft = (RaftServerService) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftServerService.class}, (proxy, method, arguments) -> {
                    election.run();
                    return TimeoutNowResponse.newBuilder()
                            .setTerm(3)
                            .setSuccess(true)
                            .build();
                });
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder().setTerm(2).buildPartial();
        RaftProcessors.TimeoutsNow processor =
                new RaftProcessors.TimeoutsNow(Runnable::run, () -> false, () -> stopping);
        return ((TimeoutNowResponse) processor.processRequest0(jraft, request, new RpcRequestClosure(new NoContext())))
                .getSuccess();
    }

    private static void failLikeAStoppedJRaft() {
        throw new IllegalStateException("Client service is uninitialized.");
    }

    @Test
    void aNodeAgreesUnlessItIsStopping() {
        assertThat(agrees(() -> {})).isTrue();
        stopping = true;
        assertThat(agrees(() -> {})).isFalse();
    }

    @Test
    void aStopDuringTheElectionIsNoError() {
        assertThat(agrees(() -> {
                    stopping = true;
                    failLikeAStoppedJRaft();
                }))
                .isFalse();
    }

    @Test
    void theSameFailureWithoutAStopIsNotHidden() {
        assertThatThrownBy(() -> agrees(TimeoutsNowTest::failLikeAStoppedJRaft))
                .isInstanceOf(IllegalStateException.class);
    }
}
