package dev.ringo.testkit.bench;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import akka.stream.SystemMaterializer;
import com.typesafe.config.ConfigFactory;
import dev.ringo.node.server.NodeLog;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server of {@link PeerKind#AKKA_HTTP}. Its responses have the format of a gateway's. */
final class HelloServer {

  private static final String HOST = "127.0.0.1";

  private HelloServer() {}

  static Peer start(Processes processes) throws IOException {
    String port = processes.startServers(1, HelloServer.class);
    return HttpPeer.of(List.of(URI.create("http://" + HOST + ":" + port)), "hello");
  }

  /** Serves until standard input ends. The first argument is the port. */
  public static void main(String[] args) throws IOException {
    NodeLog.configure();
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "hello", ConfigFactory.load("ringo-hello"));
    Materializer materializer = SystemMaterializer.get(system).materializer();
    HttpResponse stored =
        answer("[\"ok\",\"hello\",\"0\",\"0\"]".getBytes(StandardCharsets.US_ASCII));
    HttpResponse value = answer(Load.valueOf(PeersBench.VALUE_SIZE));
    Function<HttpRequest, CompletionStage<HttpResponse>> answer =
        request ->
            request.method().name().equals("POST")
                ? request
                    .discardEntityBytes(materializer)
                    .completionStage()
                    .thenApply(done -> stored)
                : CompletableFuture.completedFuture(value);
    Http.get(system)
        .newServerAt(HOST, Integer.parseInt(args[0]))
        .bind(answer)
        .toCompletableFuture()
        .join();
    Processes.serve();
  }

  private static HttpResponse answer(byte[] body) {
    return HttpResponse.create()
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, body));
  }
}
