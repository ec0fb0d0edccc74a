package dev.ringo.rpc;

import akka.actor.ActorPath;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import dev.ringo.format.codec.References;
import java.nio.charset.StandardCharsets;

/** Converts actor references to and from their serialized paths. Thread-safe. */
public final class ActorReferences implements References {
  private record SerializedPath(ActorPath path, byte[] bytes) {}

  private final ExtendedActorSystem system;

  /** Recent paths, by their identity: equal paths may belong to an actor and its successor. */
  private final SerializedPath[] recent = new SerializedPath[1024];

  public ActorReferences(ExtendedActorSystem system) {
    this.system = system;
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public byte[] pathOf(Object reference) {
    ActorRef<?> actor = (ActorRef<?>) reference;
    ActorPath path = actor.path();
    int slot = Math.floorMod(System.identityHashCode(path), recent.length);
    SerializedPath known = recent[slot];
    if (known == null || known.path() != path) {
      String text = ActorRefResolver.get(Adapter.toTyped(system)).toSerializationFormat(actor);
      known = new SerializedPath(path, text.getBytes(StandardCharsets.UTF_8));
      recent[slot] = known;
    }
    return known.bytes();
  }

  @Override
  public ActorRef<Object> referenceOf(String path) {
    return Adapter.toTyped(system.provider().resolveActorRef(path));
  }
}
