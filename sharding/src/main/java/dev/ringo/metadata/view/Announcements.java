package dev.ringo.metadata.view;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Members;
import dev.ringo.cluster.NodeProfiles;
import dev.ringo.extension.PermanentActor;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.DiskFailure;
import dev.ringo.ring.NodeProfile;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.function.IntFunction;

/**
 * What nodes tell all members: that they are leaving, are full or have a broken disk, and that a
 * shard has moved. Thread-safe.
 */
public final class Announcements {
  private static final String NAME = "ringo-announcements";
  private static final Duration RETIRE_TIMEOUT = Duration.ofSeconds(30);

  /** Asks the members to retire the store of a process, whose own log may have failed too. */
  record DiskFailed(long uid, DiskFailure failure) implements ControlMessage {}

  /**
   * Says that a shard has left the region at an address. Cluster Sharding may have dropped the
   * requests so far, and buffers later ones. Published on each member's event stream.
   */
  public record ShardMoved(int shard, Address from) implements ControlMessage {

    /** Sends an actor a message for each shard that moves, until the actor stops. */
    public static <T> void subscribe(ActorContext<T> actor, IntFunction<T> message) {
      ActorRef<ShardMoved> adapter =
          actor.messageAdapter(ShardMoved.class, it -> message.apply(it.shard()));
      actor.getSystem().eventStream().tell(new EventStream.Subscribe<>(ShardMoved.class, adapter));
    }
  }

  private volatile long shardLeftNanos = System.nanoTime();
  private volatile Runnable listener = () -> {};
  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final NodeProfiles profiles;
  private final MetadataLog log;

  public Announcements(ActorSystem<?> system, MetadataLog log) {
    this.log = log;
    this.cluster = Cluster.get(system);
    this.resolver = ActorRefResolver.get(system);
    this.profiles = new NodeProfiles(Members.uidOf(cluster.selfMember()));
    PermanentActor.start(
        system,
        Behaviors.receive(Object.class)
            .onMessage(NodeProfiles.Announcement.class, it -> notifyIf(profiles.record(it)))
            .onMessage(DiskFailed.class, this::onDiskFailed)
            .onMessage(ShardMoved.class, it -> onShardMoved(system, it))
            .build(),
        NAME,
        Props.empty());
  }

  private Behavior<Object> notifyIf(boolean hasChanged) {
    if (hasChanged) {
      listener.run();
    }
    return Behaviors.same();
  }

  private Behavior<Object> onDiskFailed(DiskFailed failed) {
    log.propose(new ClusterRecord.RetireStore(failed.uid(), failed.failure()), RETIRE_TIMEOUT);
    return Behaviors.same();
  }

  private Behavior<Object> onShardMoved(ActorSystem<?> system, ShardMoved moved) {
    if (moved.from().equals(cluster.selfMember().address())) {
      shardLeftNanos = System.nanoTime();
    }
    system.classicSystem().eventStream().publish(moved);
    return Behaviors.same();
  }

  public void publish(ShardMoved moved) {
    tellAll(moved);
  }

  /** Returns when a shard last left this node, by {@link System#nanoTime}. */
  public long shardLeftNanos() {
    return shardLeftNanos;
  }

  /** Sets the one listener for changes. It must not block, and has to call {@link #repeat} soon. */
  void onChange(Runnable newListener) {
    listener = newListener;
  }

  /** Repeats this node's announcement, and forgets those of processes that have stopped. */
  void repeat() {
    profiles.update(Members.uids(cluster)).ifPresent(this::tellOthers);
  }

  /** Sets the parts of this node's {@link NodeProfile} that are not cluster roles. */
  public void announce(boolean isWeighted, boolean isFull) {
    notifyIf(
        profiles.change(
            own -> new NodeProfiles.Announcement(own.uid(), isWeighted, isFull, own.isLeaving())));
  }

  public NodeProfiles profiles() {
    return profiles;
  }

  /** Moves all replicas and owners away from this node. */
  public void leave() {
    setLeaving(true);
  }

  /** Returns this node to the ring after {@link #leave}. */
  public void stay() {
    setLeaving(false);
  }

  private void setLeaving(boolean isLeaving) {
    notifyIf(
        profiles.change(
            own ->
                new NodeProfiles.Announcement(
                    own.uid(), own.isWeighted(), own.isFull(), isLeaving)));
  }

  public boolean isLeaving() {
    return profiles.leaving().contains(Members.uidOf(cluster.selfMember()));
  }

  void retire(DiskFailure failure) {
    tellAll(new DiskFailed(Members.uidOf(cluster.selfMember()), failure));
  }

  private void tellOthers(NodeProfiles.Announcement state) {
    for (Member member : cluster.state().getMembers()) {
      if (member.uniqueAddress().longUid() != state.uid()) {
        actorOf(member).tell(state);
      }
    }
  }

  /** Sends a message to all members, including client members. */
  private void tellAll(ControlMessage message) {
    cluster.state().getMembers().forEach(member -> actorOf(member).tell(message));
  }

  private ActorRef<Object> actorOf(Member member) {
    return resolver.resolveActorRef(member.address() + "/system/" + NAME);
  }
}
