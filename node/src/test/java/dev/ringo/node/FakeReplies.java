package dev.ringo.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Returns an array of replicas. */
  public static String replicas(String... rows) {
    String defaults =
        """
        {"id":"AA","domain":"d","path":"d","node":"n","replicas":3,"target_replicas":3,"epoch":1,
         "num_entries":0,"size":0,"committed":0,"behind":0,"blocked_at":0}
        """;
    return Stream.of(rows).map(row -> merge(defaults, row)).toList().toString();
  }

  public static String erasure(String fields) {
    return merge(
        "{\"id\":\"x\",\"domain\":\"d\",\"path\":\"d\",\"up_to\":\"2026-12-21T00:00:00Z\"}",
        fields);
  }

  private static String merge(String defaults, String fields) {
    try {
      return JSON.readerForUpdating(JSON.readTree(defaults)).readTree(fields).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
