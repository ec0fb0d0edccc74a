package dev.ringo.catalog;

import akka.actor.AbstractActor;
import akka.actor.Props;
import akka.cluster.ddata.DurableStore.DurableDataEnvelope;
import akka.cluster.ddata.DurableStore.LoadAll$;
import akka.cluster.ddata.DurableStore.Store;
import akka.cluster.ddata.DurableStore.StoreReply;
import java.util.Map;

/**
 * In-memory equivalent of {@link CatalogFiles} for a diskless node. Has the same lifetime as the
 * node's replicas.
 */
final class CatalogMemory extends AbstractActor {

  private final Map<String, DurableDataEnvelope> data;

  private CatalogMemory(Map<String, DurableDataEnvelope> data) {
    this.data = data;
  }

  static Props props(Map<String, DurableDataEnvelope> data) {
    return Props.create(CatalogMemory.class, () -> new CatalogMemory(data));
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(LoadAll$.MODULE$, load -> CatalogFiles.sendLoaded(data, sender(), self()))
        .match(Store.class, this::store)
        .build();
  }

  private void store(Store store) {
    // A new envelope, as the versions in the old one belong to this actor system.
    data.put(store.key(), new DurableDataEnvelope(store.data().data()));
    if (store.reply().isDefined()) {
      StoreReply reply = store.reply().get();
      reply.replyTo().tell(reply.successMsg(), self());
    }
  }
}
