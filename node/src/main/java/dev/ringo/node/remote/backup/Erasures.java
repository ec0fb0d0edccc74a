package dev.ringo.node.remote.backup;

import dev.ringo.http.exchange.Call;
import dev.ringo.http.reply.DeletedVersionsReply;
import dev.ringo.http.reply.ErasureLine;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Paths;
import dev.ringo.node.remote.Reply;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The calls that make and list erasures. */
public record Erasures(Cluster cluster) {

  /**
   * All erasures of a cluster.
   *
   * @param time the cluster's time before it read them
   */
  public record Listed(List<ErasureLine> lines, Instant time) {}

  private record Trailer(String time) {}

  /** Erases a key, or one version. It is not repeated, as it would also erase later puts. */
  public ErasureLine erase(Name domain, Name key, Optional<Name> version) {
    String item = "/" + domain + "/" + key;
    String path =
        version.map(id -> "/mon/versions" + item + "?version=" + id).orElse(Paths.DOMAINS + item);
    return cluster.request("DELETE", path).as(ErasureLine.class);
  }

  /** Lists some of a key's deleted and overwritten versions whose content is not erased yet. */
  public DeletedVersionsReply deleted(Name bucket, Name key) {
    return cluster
        .get(Call.S3 + "/" + bucket + "/" + key + "?deleted")
        .asCommand("s3")
        .as(DeletedVersionsReply.class);
  }

  public Listed list() throws IOException {
    return cluster.retrying(
        "the list of erasures",
        () -> {
          List<ErasureLine> lines = new ArrayList<>();
          String end = cluster.get("/mon/erasures").list("erasures", ErasureLine.class, lines::add);
          return new Listed(lines, Instant.parse(Reply.as(end, Trailer.class).time()));
        });
  }
}
