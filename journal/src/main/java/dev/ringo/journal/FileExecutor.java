package dev.ringo.journal;

import akka.actor.ActorSystem;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Runs file I/O tasks so that no actor blocks on the disk. */
record FileExecutor(Executor executor) {

  static FileExecutor of(ActorSystem system) {
    return new FileExecutor(system.dispatchers().lookup("ringo.journal.dispatcher"));
  }

  <T> Future<T> run(Callable<T> task) {
    return FutureConverters.asScala(start(task));
  }

  <T> CompletableFuture<T> start(Callable<T> task) {
    CompletableFuture<T> done = new CompletableFuture<>();
    executor.execute(
        () -> {
          try {
            done.complete(task.call());
          } catch (Throwable e) {
            done.completeExceptionally(e);
          }
        });
    return done;
  }
}
