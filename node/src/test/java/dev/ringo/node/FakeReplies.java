package dev.ringo.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Collectors;

/** Complete replies for a {@link FakeGateway}, from the fields that matter to a test. */
public final class FakeReplies {
  private static final ObjectMapper JSON = new ObjectMapper();

  private FakeReplies() {}

  public static String health(String fields) {
    return merge(
        """
        {"state":"ok","summary":"","nodes":1,"joining":0,"leaving_nodes":0,"chunks":0,"missing":0,
         "incomplete":0,"unavailable":0,"single_copy":0,"catching_up":0,"leaving":0,
         "misplaced_owners":0,"behind_entries":0,"damaged":0,"repaired":0,"differing":0,
         "quarantined":0,"metadata":{"offset":5,"leader":"n","voters":1,"voters_up":1},
         "index":{"indexed":0,"pending":0,"entries":0,"bytes":0},
         "rebuild":{"replicas_left":0,"bytes_left":0,"bytes_per_second":0}}
        """,
        fields);
  }

  /** Completes the lines of a list of domains. */
  public static String domains(String lines) {
    String defaults =
        "{\"domain\":\"d\",\"id\":\"AA\",\"creation\":\"c1\",\"replicas\":3,\"chunks\":1}";
    return lines
        .lines()
        .map(line -> (line.startsWith("{\"end\"") ? line : merge(defaults, line)) + "\n")
        .collect(Collectors.joining());
  }

  private static String merge(String defaults, String fields) {
    try {
      return JSON.readerForUpdating(JSON.readTree(defaults)).readTree(fields).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
