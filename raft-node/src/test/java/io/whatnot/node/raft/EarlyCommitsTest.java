package io.whatnot.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.whatnot.node.raft.log.Voters;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader a is in term 2. Its log is committed up to entry 10, and it sends entry 11. */
final class EarlyCommitsTest {
    private static final List<String> THREE = List.of("a", "b", "c");

    private Voters stored = voters(5, 2, THREE, List.of());
    private final EarlyCommits early = new EarlyCommits("a", () -> stored, false);

    private static Voters voters(long index, long term, List<String> voters, List<String> old) {
        return new Voters(term, index, voters, old, List.of("d"));
    }

    private static AppendEntriesRequest append(String to, long term, EntryType type) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("test")
                .setServerId("a")
                .setPeerId(to)
                .setTerm(term)
                .setPrevLogTerm(term)
                .setPrevLogIndex(10)
                .setCommittedIndex(10)
                .addEntries(EntryMeta.newBuilder().setTerm(term).setType(type))
                .build();
    }

    private long committedAt(String follower) {
        return early.sending(append(follower, 2, EntryType.ENTRY_TYPE_DATA)).getCommittedIndex();
    }

    @Test
    void aVoterOfThreeCommitsOnArrival() {
        assertThat(committedAt("b")).isEqualTo(11);
        assertThat(early.promised(2)).isEqualTo(11);
        assertThat(early.promised(3)).isZero();
        assertThat(early.isMajorityWith("b", 2)).isTrue();
        assertThat(early.isMajorityWith("b", 3)).isFalse();
    }

    @Test
    void aLearnerDoesNot() {
        assertThat(committedAt("d")).isEqualTo(10);
        assertThat(early.isMajorityWith("d", 2)).isFalse();
    }

    @Test
    void aVoterOfFourDoesNot() {
        stored = voters(5, 2, List.of("a", "b", "c", "d"), List.of());
        assertThat(committedAt("b")).isEqualTo(10);
    }

    @Test
    void theLeaderMustBeAVoter() {
        stored = voters(5, 2, List.of("b", "c", "d"), List.of());
        assertThat(committedAt("b")).isEqualTo(10);
    }

    @Test
    void theVotersMustBeCommittedInThisTermAndNotJoint() {
        for (Voters each :
                List.of(voters(11, 2, THREE, List.of()), voters(5, 1, THREE, List.of()), voters(5, 2, THREE, THREE))) {
            stored = each;
            assertThat(committedAt("b")).as(each.toString()).isEqualTo(10);
        }
        assertThat(early.promised(2)).isZero();
    }

    @Test
    void aChangeOfTheVotersCountsBeforeTheStoreHasIt() {
        assertThat(early.sending(append("c", 2, EntryType.ENTRY_TYPE_CONFIGURATION))
                        .getCommittedIndex())
                .isEqualTo(10);
        assertThat(committedAt("b")).isEqualTo(10);
    }

    @Test
    void aLateRequestOfAnEarlierTermPromisesNothing() {
        early.sending(append("c", 3, EntryType.ENTRY_TYPE_DATA));
        assertThat(committedAt("b")).isEqualTo(10);
    }

    @Test
    void aLeaderWithADiskPromisesNothing() {
        AppendEntriesRequest request = append("b", 2, EntryType.ENTRY_TYPE_DATA);
        assertThat(new EarlyCommits("a", () -> stored, true).sending(request)).isSameAs(request);
    }
}
