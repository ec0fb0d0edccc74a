package dev.ringo.replica;

import dev.ringo.storage.blob.UnusedValueCleaner;
import dev.ringo.storage.blob.ValueFiles;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import dev.ringo.cluster.ClusterView;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * The large values of a node that stores its copies on disk.
 *
 * @param files the files with the values
 * @param host the actor that serves values to other nodes, and pulls values from them
 */
public record LocalValues(ValueFiles files, ActorRef<ValueHost.Command> host) {

  /** Starts to serve and pull values in the journal's directory, which is open already. */
  public static LocalValues start(
      ActorSystem<?> system, NodeId self, UnusedValueCleaner.Names names) {
    Config ringo = system.settings().config().getConfig("ringo");
    ValueFiles files = new ValueFiles(Path.of(ringo.getString("journal.directory")));
    try {
      files.settle();
      files.clearIncoming();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ActorRef<ValueHost.Command> host =
        system.systemActorOf(
            ValueHost.create(
                self,
                files,
                ValueNodes.of(ClusterView.get(system)),
                ringo.getInt("value.max-concurrent-fetches"),
                new UnusedValueCleaner(names)),
            ValueHost.NAME,
            ValueHost.props());
    return new LocalValues(files, host);
  }
}
