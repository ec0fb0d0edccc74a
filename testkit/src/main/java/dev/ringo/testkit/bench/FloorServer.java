package dev.ringo.testkit.bench;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RequestEntity;
import akka.http.javadsl.model.StatusCodes;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.ringo.format.BlobRef;
import dev.ringo.node.server.NodeLog;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server of {@link PeerKind#FLOOR}: Akka HTTP in front of a {@link FloorStore}. */
final class FloorServer {

  private static final String HOST = "127.0.0.1";

  private final FloorStore store;
  private final ActorSystem<?> system;

  private FloorServer(FloorStore store, ActorSystem<?> system) {
    this.store = store;
    this.system = system;
  }

  static Peer start(Processes processes) throws IOException {
    String port =
        processes.startLikeNode(FloorServer.class, DiskPeers.directory(processes).toString());
    return HttpPeer.ofObjects(URI.create("http://" + HOST + ":" + port), "floor", "");
  }

  /**
   * Serves until standard input ends. The first argument is the port, and the third the data
   * directory.
   */
  public static void main(String[] args) throws IOException {
    NodeLog.configure();
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "floor", ConfigFactory.load("ringo-hello"));
    try (FloorStore store = new FloorStore(Path.of(args[2]))) {
      Http.get(system)
          .newServerAt(HOST, Integer.parseInt(args[0]))
          .bind(new FloorServer(store, system)::handle)
          .toCompletableFuture()
          .join();
      Processes.serve();
    }
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) throws IOException {
    String key = request.getUri().path();
    return request.method().equals(HttpMethods.PUT)
        ? write(request.entity())
            .thenCompose(put -> put.commit(key))
            .thenApply(synced -> HttpResponse.create())
        : CompletableFuture.completedFuture(get(key));
  }

  private CompletableFuture<FloorStore.Put> write(RequestEntity body) throws IOException {
    FloorStore.Put put = store.begin(body.getContentLengthOption().orElseThrow());
    return body instanceof HttpEntity.Strict strict
        ? CompletableFuture.completedFuture(put.add(strict.getData()))
        : body.withoutSizeLimit()
            .getDataBytes()
            .runFold(put, FloorStore.Put::add, system)
            .toCompletableFuture();
  }

  private HttpResponse get(String key) throws IOException {
    Optional<FloorStore.Stored> found = store.find(key);
    if (found.isEmpty()) {
      return HttpResponse.create().withStatus(StatusCodes.NOT_FOUND);
    }
    BlobRef checksums = found.get().checksums();
    if (checksums.blockCount() == 1) {
      return HttpResponse.create().withEntity(read(found.get(), 0));
    }
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_OCTET_STREAM,
                checksums.length(),
                Source.range(0, checksums.blockCount() - 1)
                    .map(block -> read(found.get(), block))));
  }

  private ByteString read(FloorStore.Stored value, int block) throws IOException {
    return ByteString.fromArrayUnsafe(store.read(value, block));
  }
}
