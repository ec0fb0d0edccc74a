package dev.ringo.cluster;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid;
import com.typesafe.config.Config;
import java.util.List;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Rejects a joining node that would compute a different ring, or that has another protocol version.
 * Created by Akka.
 */
public final class JoinCompatibilityCheck extends JoinConfigCompatChecker {

  private static final String TOKENS = "ringo.ring.tokens";
  private static final String PROTOCOL = "ringo.ring.protocol";

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of(TOKENS, PROTOCOL)).toSeq();
  }

  @Override
  public ConfigValidation check(Config joining, Config members) {
    for (String key : List.of(TOKENS, PROTOCOL)) {
      if (!joining.hasPath(key)) {
        return new Invalid(seq(key + " is missing"));
      }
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
                "%s is %d, not %d: run the same version of Ringo on all members"
                    .formatted(PROTOCOL, joining.getInt(PROTOCOL), members.getInt(PROTOCOL))));
  }

  private static Seq<String> seq(String text) {
    return CollectionConverters.asScala(List.of(text)).toSeq();
  }
}
