package com.example.shopping;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import java.util.List;
import java.util.stream.Stream;

/** An event-sourced shopping list. */
final class ShoppingList
    extends EventSourcedBehavior<ShoppingList.Command, ShoppingList.Added, ShoppingList.Items> {

  sealed interface Command {}

  /** Adds an item. The reply is sent once the event is persisted. */
  record Add(String item, ActorRef<Done> replyTo) implements Command {}

  record Show(ActorRef<Items> replyTo) implements Command {}

  /** The event. */
  record Added(String item) {}

  /** The state, which snapshots keep. */
  record Items(List<String> items) {}

  private ShoppingList(PersistenceId id) {
    super(id);
  }

  static Behavior<Command> create(String name) {
    return new ShoppingList(PersistenceId.of("ShoppingList", name));
  }

  @Override
  public Items emptyState() {
    return new Items(List.of());
  }

  @Override
  public CommandHandler<Command, Added, Items> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Add.class,
            add ->
                Effect()
                    .persist(new Added(add.item()))
                    .thenReply(add.replyTo(), state -> Done.getInstance()))
        .onCommand(Show.class, show -> Effect().none().thenReply(show.replyTo(), state -> state))
        .build();
  }

  @Override
  public EventHandler<Items, Added> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(
            Added.class,
            (state, added) ->
                new Items(Stream.concat(state.items().stream(), Stream.of(added.item())).toList()))
        .build();
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }
}
