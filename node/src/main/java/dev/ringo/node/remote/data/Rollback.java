package dev.ringo.node.remote.data;

import dev.ringo.http.exchange.Call;
import dev.ringo.http.reply.RollbackReply;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Query;
import java.util.Optional;

/** The rollback of the keys with a prefix to a time. Repeating a page adds nothing twice. */
public record Rollback(Cluster cluster, Name bucket, Optional<Name> prefix, Name time) {

  /** Rolls back the keys of the page that a token names, or only asks what that would do. */
  public RollbackReply page(Optional<String> token, boolean isDryRun) {
    Query query =
        new Query("rollback")
            .with("to", time)
            .withAny("prefix", prefix)
            .withAny("continuation-token", token);
    return cluster.retrying(
        "the rollback",
        () ->
            cluster
                .request(isDryRun ? "GET" : "POST", Call.S3 + "/" + bucket + query)
                .asCommand("s3")
                .as(RollbackReply.class));
  }
}
