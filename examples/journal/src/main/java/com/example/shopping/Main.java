package com.example.shopping;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import com.example.shopping.ShoppingList.Add;
import com.example.shopping.ShoppingList.Command;
import com.example.shopping.ShoppingList.Items;
import com.example.shopping.ShoppingList.Show;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/** Adds the arguments to a shopping list, and prints all that is on it. */
final class Main {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Main() {}

  public static void main(String[] items) throws Exception {
    Files.createDirectories(Path.of("shopping-events"));
    ActorSystem<Command> list = ActorSystem.create(ShoppingList.create("home"), "shopping");
    try {
      for (String item : items) {
        ask(list, (ActorRef<Done> replyTo) -> new Add(item, replyTo));
      }
      Items all = ask(list, Show::new);
      all.items().forEach(System.out::println);
    } finally {
      list.terminate();
    }
  }

  private static <T> T ask(ActorSystem<Command> list, Function<ActorRef<T>, Command> command) {
    return AskPattern.ask(list, command::apply, TIMEOUT, list.scheduler())
        .toCompletableFuture()
        .join();
  }
}
