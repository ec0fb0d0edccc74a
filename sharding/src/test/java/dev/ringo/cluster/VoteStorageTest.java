package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import dev.ringo.membership.Change;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.MembershipVote.Ballot;
import dev.ringo.membership.MembershipVote.State;
import dev.ringo.membership.MembershipVote.Vote;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VoteStorageTest {

  private static final StoreId VOTER = new StoreId(NodeId.random(), -7);
  private static final StoreId STRANGER = new StoreId(NodeId.random(), -7);
  private static final TreeSet<StoreId> VOTERS = new TreeSet<>(Set.of(VOTER));
  private static final Ballot BALLOT = new Ballot(3, VOTER);
  private static final State STATE =
      new State(
          new Roster(5, VOTERS, List.of(8L)),
          Optional.of(BALLOT),
          Optional.of(new Vote(BALLOT, new Change(VOTERS, Set.of(9L)))));

  private static final Address ELSEWHERE = new Address("akka", "ringo", "127.0.0.1", 1);

  @TempDir private Path directory;
  private ActorSystem system;

  @BeforeEach
  void start() {
    system =
        ActorSystem.create(
            "votes",
            ConfigFactory.parseMap(
                    Map.of(
                        "ringo.store.on-disk",
                        "on",
                        "ringo.journal.directory",
                        directory.toString()))
                .withFallback(ConfigFactory.load()));
  }

  @AfterEach
  void stop() {
    TestKit.shutdownActorSystem(system);
  }

  @Test
  void anExistingVotesFileIsReadable() throws Exception {
    String golden =
        """
        v2Zyb3N0ZXK/Zm51bWJlcgdmdm90ZXJzgb9kbm9kZb9ocG9zaXRpb26/ZGhpZ2gDY2xvdwT//2VzdG9y
        ZQX/Z3JlbW92ZWSBCP9ocHJvbWlzZWS/ZXJvdW5kBmhwcm9wb3Nlcr9kbm9kZb9ocG9zaXRpb26/ZGhp
        Z2gDY2xvdwT//2VzdG9yZQX//2R2b3Rlv2ZiYWxsb3S/ZXJvdW5kBmhwcm9wb3Nlcr9kbm9kZb9ocG9z
        aXRpb26/ZGhpZ2gDY2xvdwT//2VzdG9yZQX//2ZjaGFuZ2W/ZnZvdGVyc4G/ZG5vZGW/aHBvc2l0aW9u
        v2RoaWdoA2Nsb3cE//9lc3RvcmUF/2dyZW1vdmVkgQn///8=
        """;
    Files.write(directory.resolve("votes"), Base64.getMimeDecoder().decode(golden));
    StoreId voter = new StoreId(new NodeId(new RingPosition(3, 4)), 5);
    TreeSet<StoreId> voters = new TreeSet<>(Set.of(voter));
    Ballot ballot = new Ballot(6, voter);
    Vote vote = new Vote(ballot, new Change(voters, Set.of(9L)));
    assertThat(new VoteStorage().read(system))
        .isEqualTo(
            new State(new Roster(7, voters, List.of(8L)), Optional.of(ballot), Optional.of(vote)));
  }

  @Test
  void aSplitOutlivesTheProcess() {
    KnownNodes known =
        KnownNodes.NONE
            .confirm(KnownNode.joined(VOTER, "a", "a:1"))
            .confirm(KnownNode.joined(STRANGER, "b", "b:1"))
            .markSplit(STATE.roster(), Roster.NONE);
    for (KnownNodes saved : List.of(known, known.markMerged(known.unmerged()))) {
      new VoteStorage().writeKnownNodes(system, saved);
      assertThat(new VoteStorage().readKnownNodes(system)).isEqualTo(saved);
    }
  }

  @Test
  void votesOutliveTheProcess() {
    assertThat(new VoteStorage().read(system)).isEqualTo(State.NEW);
    new VoteStorage().write(system, STATE);
    VoteStorage later = new VoteStorage();
    assertThat(later.read(system)).isEqualTo(STATE);
    assertThat(later.knows(VOTER, ELSEWHERE)).isTrue();
    assertThat(later.knows(STRANGER, ELSEWHERE)).isFalse();
    later.join(List.of(ELSEWHERE));
    assertThat(later.knows(STRANGER, ELSEWHERE)).isTrue();
  }

  @Test
  void aFormerVoterStaysKnownAfterRestarts() {
    new VoteStorage().write(system, STATE);
    for (long number = 6; number < 8; number++) {
      VoteStorage restarted = new VoteStorage();
      restarted.read(system);
      restarted.write(system, withAnotherVoter(number));
      assertThat(restarted.knows(VOTER, ELSEWHERE)).isTrue();
    }
    VoteStorage later = new VoteStorage();
    later.read(system);
    assertThat(later.knows(VOTER, ELSEWHERE)).isTrue();
  }

  /** The machine of a forgotten node may serve another cluster, with the same id and address. */
  @Test
  void aFormerVoterWithAnEmptiedDirectoryIsAStranger() {
    VoteStorage memory = new VoteStorage();
    memory.write(system, STATE);
    memory.write(system, withAnotherVoter(6));
    VoteStorage later = new VoteStorage();
    later.read(system);
    later.addAddresses(List.of(ELSEWHERE));
    assertThat(later.knows(new StoreId(VOTER.node(), 1), ELSEWHERE)).isFalse();
  }

  private static State withAnotherVoter(long number) {
    TreeSet<StoreId> voters = new TreeSet<>(Set.of(new StoreId(NodeId.random(), 1)));
    return new State(new Roster(number, voters, List.of()), Optional.empty(), Optional.empty());
  }

  @Test
  void aDamagedFileIsRewritten() throws Exception {
    new VoteStorage().write(system, STATE);
    Files.write(directory.resolve("votes"), new byte[] {1, 2, 3});
    VoteStorage later = new VoteStorage();
    assertThat(later.read(system)).isEqualTo(State.NEW);
    later.write(system, STATE);
    assertThat(new VoteStorage().read(system)).isEqualTo(STATE);
  }
}
