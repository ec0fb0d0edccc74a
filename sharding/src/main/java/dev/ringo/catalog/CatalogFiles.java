package dev.ringo.catalog;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.cluster.ddata.DurableStore.DurableDataEnvelope;
import akka.cluster.ddata.DurableStore.LoadAll$;
import akka.cluster.ddata.DurableStore.LoadAllCompleted$;
import akka.cluster.ddata.DurableStore.LoadData;
import akka.cluster.ddata.DurableStore.Store;
import akka.cluster.ddata.DurableStore.StoreReply;
import akka.cluster.ddata.GSet;
import akka.cluster.ddata.ReplicatedData;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.format.file.CheckedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The durable storage of Akka's replicator: the names of deleted domains and tables in a node's
 * file {@code deleted}, and retention policies in {@code rules}. A node confirms a change only
 * after it has written it.
 */
final class CatalogFiles extends AbstractActor {

  private static final Logger LOG = LoggerFactory.getLogger(CatalogFiles.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path deletedFile;
  private final Path policyFile;

  /** Names by the key of their set. */
  private final Map<String, Set<String>> deleted = new TreeMap<>();

  private final Map<String, PolicySet> policies = new TreeMap<>();

  /** The files whose last write by this process succeeded. */
  private final Set<Path> upToDate = new HashSet<>();

  private CatalogFiles(Path directory) {
    this.deletedFile = directory.resolve("deleted");
    this.policyFile = directory.resolve("rules");
  }

  static Props props(Path directory) {
    return Props.create(CatalogFiles.class, () -> new CatalogFiles(directory))
        .withDispatcher("akka.actor.default-blocking-io-dispatcher");
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(LoadAll$.MODULE$, load -> load())
        .match(Store.class, this::store)
        .build();
  }

  private void load() {
    deleted.putAll(read(deletedFile, new TypeReference<Map<String, Set<String>>>() {}));
    policies.putAll(read(policyFile, new TypeReference<Map<String, PolicySet>>() {}));
    Map<String, DurableDataEnvelope> data = new HashMap<>();
    deleted.forEach((key, names) -> data.put(key, new DurableDataEnvelope(setOf(names))));
    policies.forEach((key, set) -> data.put(key, new DurableDataEnvelope(set)));
    sendLoaded(data, sender(), self());
  }

  /** Sends the persisted data to the replicator at startup. */
  static void sendLoaded(
      Map<String, DurableDataEnvelope> data, ActorRef replicator, ActorRef store) {
    if (!data.isEmpty()) {
      replicator.tell(
          new LoadData(
              scala.collection.immutable.Map$.MODULE$.from(CollectionConverters.asScala(data))),
          store);
    }
    replicator.tell(LoadAllCompleted$.MODULE$, store);
  }

  private static <T> Map<String, T> read(Path file, TypeReference<Map<String, T>> type) {
    if (Files.exists(file)) {
      try {
        return JSON.readValue(CheckedFile.read(file), type);
      } catch (IOException e) {
        Path quarantined = file.resolveSibling(file.getFileName() + ".damaged");
        String message =
            "{} cannot be read, and is kept as {}. Its contents may be recovered from other"
                + " nodes: {}";
        LOG.error(message, file, quarantined, e.toString());
        quarantine(file, quarantined);
      }
    }
    return Map.of();
  }

  private static void quarantine(Path damaged, Path quarantined) {
    try {
      Files.copy(damaged, quarantined, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.error("{} cannot be quarantined: {}", damaged, e.toString());
    }
  }

  private static GSet<String> setOf(Set<String> names) {
    GSet<String> set = GSet.create();
    for (String name : names) {
      set = set.add(name);
    }
    return set.resetDelta();
  }

  private void store(Store store) {
    boolean isWritten = write(store.key(), store.data().data());
    if (store.reply().isDefined()) {
      StoreReply reply = store.reply().get();
      // The replicator counts the sender's address as a node that has the data.
      reply.replyTo().tell(isWritten ? reply.successMsg() : reply.failureMsg(), self());
    }
  }

  @SuppressWarnings("unchecked")
  private boolean write(String key, ReplicatedData data) {
    if (data instanceof PolicySet set) {
      return write(policyFile, policies, key, set);
    }
    return write(deletedFile, deleted, key, new TreeSet<>(((GSet<String>) data).getElements()));
  }

  private <T> boolean write(Path file, Map<String, T> content, String key, T value) {
    // Akka also stores data that it only read.
    if (value.equals(content.put(key, value)) && upToDate.contains(file)) {
      return true;
    }
    upToDate.remove(file);
    try {
      CheckedFile.replace(file, JSON.writeValueAsString(content));
      upToDate.add(file);
      return true;
    } catch (IOException e) {
      LOG.warn("{} cannot be written: {}", file, e.toString());
      return false;
    }
  }
}
