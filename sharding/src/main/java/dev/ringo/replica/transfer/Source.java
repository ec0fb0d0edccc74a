package dev.ringo.replica.transfer;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replication.ReplicaId;

public record Source(ReplicaId replica, ActorRef<ReplicaReader.Fetch> reader) {}
