package dev.ringo.cluster;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.UnboundedMailbox;
import com.typesafe.config.Config;
import java.util.stream.StreamSupport;
import scala.Option;

/**
 * The mailbox of the singleton manager that runs the shard coordinator. It drops messages from
 * other nodes while this one is the oldest store and is not leaving. Created by Akka. Thread-safe.
 *
 * <p>The manager obeys any request for a handover, and never starts its singleton again. A request
 * from the other side of a healed split would leave this cluster without a coordinator. A valid
 * request that arrives early is repeated.
 */
public final class CoordinatorMailbox implements MailboxType {

  /** Has the signature that Akka requires. */
  public CoordinatorMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Filter(new UnboundedMailbox().create(owner, system), Cluster.get(system.get()));
  }

  private record Filter(MessageQueue queue, Cluster cluster) implements MessageQueue {

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (envelope.sender().path().address().hasLocalScope() || !mustKeepCoordinator()) {
        queue.enqueue(receiver, envelope);
      }
    }

    private boolean mustKeepCoordinator() {
      return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
          .filter(member -> member.hasRole(Membership.STORE_ROLE))
          .min(Member.ageOrdering())
          .filter(oldest -> oldest.uniqueAddress().equals(cluster.selfUniqueAddress()))
          .filter(self -> self.status().equals(MemberStatus.up()))
          .isPresent();
    }

    @Override
    public Envelope dequeue() {
      return queue.dequeue();
    }

    @Override
    public int numberOfMessages() {
      return queue.numberOfMessages();
    }

    @Override
    public boolean hasMessages() {
      return queue.hasMessages();
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
      queue.cleanUp(owner, deadLetters);
    }
  }
}
