package dev.ringo.testkit.bench;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import scala.Option;

/** An unbounded mailbox that counts the messages of all its actors. */
public final class CountingMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {

  private static final LongAdder MESSAGES = new LongAdder();

  /** Called by Akka. */
  public CountingMailbox(ActorSystem.Settings settings, Config config) {}

  /** Makes this the default mailbox of the actors and streams of later actor systems. */
  static void install() {
    for (String mailbox :
        List.of(
            "actor.default-mailbox",
            "actor.typed.default-mailbox",
            "stream.materializer.mailbox")) {
      System.setProperty("akka." + mailbox + ".mailbox-type", CountingMailbox.class.getName());
    }
  }

  static long messages() {
    return MESSAGES.sum();
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new CountingQueue();
  }

  private static final class CountingQueue extends UnboundedMailbox.MessageQueue {
    private static final long serialVersionUID = 1;

    @Override
    public void enqueue(ActorRef receiver, Envelope message) {
      MESSAGES.increment();
      super.enqueue(receiver, message);
    }
  }
}
