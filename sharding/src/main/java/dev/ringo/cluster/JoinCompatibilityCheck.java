package dev.ringo.cluster;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid;
import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Rejects a joining node that would compute a different ring, or whose release is not compatible
 * with the cluster's. Created by Akka.
 */
public final class JoinCompatibilityCheck extends JoinConfigCompatChecker {

  private static final String TOKENS = "ringo.ring.tokens";
  private static final String PROTOCOL = "ringo.ring.protocol";

  /** A joining node sends only its own required keys, and earlier releases lack this one. */
  private static final String ROLES = "akka.cluster.roles";

  /** By store id, because Akka gives a checker no access to its actor system. */
  private static final Map<Long, Supplier<Optional<String>>> REFUSALS = new ConcurrentHashMap<>();

  /**
   * Makes a storage node refuse joins by earlier releases while there is a reason.
   *
   * @param reason must be thread-safe, and must not block
   * @return an action that ends this
   */
  public static Runnable refuseEarlierReleases(Config node, Supplier<Optional<String>> reason) {
    long store = storeOf(node).orElseThrow();
    REFUSALS.put(store, reason);
    return () -> REFUSALS.remove(store, reason);
  }

  private static Optional<Long> storeOf(Config node) {
    return Membership.storeOf(Set.copyOf(node.getStringList(ROLES)));
  }

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of(TOKENS, PROTOCOL, ROLES)).toSeq();
  }

  @Override
  public ConfigValidation check(Config joining, Config members) {
    for (String key : List.of(TOKENS, PROTOCOL)) {
      if (!joining.hasPath(key)) {
        return new Invalid(seq(key + " is missing"));
      }
    }
    Optional<String> refusal = storeOf(members).map(REFUSALS::get).flatMap(Supplier::get);
    if (refusal.isPresent() && !joining.hasPath(ROLES)) {
      return new Invalid(seq("upgrade it, as an earlier release cannot join: " + refusal.get()));
    }
    // One value may be a number and the other a string.
    int theirs = joining.getInt(TOKENS);
    int ours = members.getInt(TOKENS);
    if (theirs != ours) {
      return new Invalid(seq(TOKENS + " is " + theirs + ", not " + ours));
    }
    return joining.getInt(PROTOCOL) == members.getInt(PROTOCOL)
        ? Valid.getInstance()
        : new Invalid(
            seq(
                "these releases of Ringo are incompatible: %s is %d, not %d"
                    .formatted(PROTOCOL, joining.getInt(PROTOCOL), members.getInt(PROTOCOL))));
  }

  private static Seq<String> seq(String text) {
    return CollectionConverters.asScala(List.of(text)).toSeq();
  }
}
