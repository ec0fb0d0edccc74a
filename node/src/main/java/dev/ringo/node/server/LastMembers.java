package dev.ringo.node.server;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.extension.PermanentActor;
import dev.ringo.format.file.Disk;
import dev.ringo.node.cli.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other members of a node's last cluster, on disk in the file {@code members}. Former members
 * are retained for a grace period. Otherwise, when a cluster is stopped node by node, the last
 * nodes would mistake themselves for the whole cluster.
 */
final class LastMembers {

  private static final Logger LOG = LoggerFactory.getLogger(LastMembers.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);
  private static final Duration SETTLE_DELAY = Duration.ofMillis(20);
  private static final String REFRESH = "refresh";

  /** The file, or empty for a node in memory. */
  private final Optional<Path> file;

  private volatile List<Endpoint> seen = List.of();

  private LastMembers(Optional<Path> file) {
    this.file = file;
  }

  static LastMembers in(Path directory) {
    return new LastMembers(Optional.of(directory.resolve("members")));
  }

  /** Creates the list of a node without a directory, which lasts as long as its process. */
  static LastMembers inMemory() {
    return new LastMembers(Optional.empty());
  }

  /** Returns the last members, or the nodes of {@code --join} if the file is damaged. */
  List<Endpoint> read(List<Endpoint> join) {
    try {
      return read();
    } catch (IOException e) {
      if (join.isEmpty()) {
        throw CommandFailure.failed(
            file.orElseThrow()
                + " does not say which nodes were members ("
                + e.getMessage()
                + "): name nodes of the cluster with --join HOST:PORT");
      }
      return join;
    }
  }

  private List<Endpoint> read() throws IOException {
    return file.isPresent() ? read(file.get()) : seen;
  }

  private static List<Endpoint> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    if (Files.size(file) == 0) {
      throw new IOException("it is empty");
    }
    try {
      return JSON.readValue(file.toFile(), new TypeReference<List<String>>() {}).stream()
          .map(Endpoint::parse)
          .toList();
    } catch (JsonProcessingException | RuntimeException e) {
      throw new IOException("it is not a JSON list of addresses", e);
    }
  }

  /** Updates the list while the node is a member. Removes former members after a time. */
  void track(ActorSystem<?> system, Duration forgetAfter) {
    PermanentActor.start(system, tracker(forgetAfter), "ringo-last-members", Props.empty());
  }

  private Behavior<Object> tracker(Duration forgetAfter) {
    return Behaviors.setup(
        context -> {
          Cluster cluster = Cluster.get(context.getSystem());
          cluster
              .subscriptions()
              .tell(Subscribe.create(context.getSelf().narrow(), MemberEvent.class));
          Remembered remembered = new Remembered(forgetAfter, System::nanoTime);
          try {
            remembered.add(read().stream().map(Endpoint::toString).toList());
          } catch (IOException e) {
            remembered.written = Optional.empty();
          }
          return Behaviors.receiveMessage(
              message -> {
                ClusterView.get(context.getSystem())
                    .forgottenAddresses()
                    .forEach(remembered.seen::remove);
                update(cluster, remembered);
                // The cluster's state may change shortly after the event.
                context.setReceiveTimeout(
                    message == REFRESH ? REFRESH_INTERVAL : SETTLE_DELAY, REFRESH);
                return Behaviors.same();
              });
        });
  }

  private void update(Cluster cluster, Remembered remembered) {
    if (!cluster.selfMember().status().equals(MemberStatus.up())) {
      return;
    }
    List<String> present =
        StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
            .filter(member -> member.hasRole(Membership.STORE_ROLE))
            .filter(member -> member.status().equals(MemberStatus.up()))
            .filter(member -> !member.uniqueAddress().equals(cluster.selfMember().uniqueAddress()))
            .map(member -> SeedNodes.endpointOf(member.address()).toString())
            .toList();
    try {
      if (remembered.update(present)) {
        write(remembered.all());
        remembered.written = Optional.of(remembered.all());
      }
    } catch (IOException e) {
      LOG.warn("{} could not be written: {}", file, e.toString());
    }
  }

  private void write(List<String> members) throws IOException {
    seen = members.stream().map(Endpoint::parse).toList();
    if (file.isPresent()) {
      Disk.replace(file.get(), JSON.writeValueAsBytes(members));
    }
  }

  /** The present members, and those that left recently. */
  static final class Remembered {

    private final Duration forgetAfter;
    private final LongSupplier nanos;
    private final Map<String, Long> seen = new TreeMap<>();

    /** The contents of the file, or empty if the file is damaged and has to be replaced. */
    Optional<List<String>> written = Optional.of(List.of());

    Remembered(Duration forgetAfter, LongSupplier nanos) {
      this.forgetAfter = forgetAfter;
      this.nanos = nanos;
    }

    void add(List<String> members) {
      members.forEach(member -> seen.put(member, nanos.getAsLong()));
    }

    /** Adds the present members. Returns whether the file has to be written. */
    boolean update(List<String> present) {
      add(present);
      long now = nanos.getAsLong();
      seen.values().removeIf(since -> now - since > forgetAfter.toNanos());
      return !written.equals(Optional.of(all()));
    }

    List<String> all() {
      return List.copyOf(seen.keySet());
    }
  }
}
