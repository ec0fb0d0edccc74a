package dev.ringo.metadata;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.Announcements;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.rpc.DataTransport;

/** The services that every member of the cluster has, whether or not it stores replicas. */
public record MemberServices(
    ActorSystem<?> system,
    DataTransport transport,
    MetadataLog log,
    Announcements announcements,
    ClusterView view,
    NodeRpc rpc,
    Connectivity connectivity,
    ClusterClock clock,
    Catalog catalog) {

  public Config config() {
    return system.settings().config();
  }
}
