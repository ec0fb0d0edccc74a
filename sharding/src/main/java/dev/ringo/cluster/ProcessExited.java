package dev.ringo.cluster;

import akka.cluster.UniqueAddress;

/** Published on the system's event stream when a member's process is proven dead. */
public record ProcessExited(UniqueAddress member) {}
