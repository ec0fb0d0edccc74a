package dev.ringo.http.reply;

import java.util.List;
import java.util.Optional;

/** The reply of {@code /mon/ring/jobs}. {@code docs/reference/http-api.md} explains its fields. */
public record JobsReply(List<Row> jobs, List<String> unreachable, List<String> notReporting) {

  /** A job on one node, or summed over all nodes. */
  public record Row(
      String name,
      Optional<String> node,
      String state,
      long backlog,
      long failed,
      Optional<String> lastSuccess,
      Optional<Problem> lastError,
      List<Problem> problems) {}

  public record Problem(
      String node, String item, String cause, String since, Optional<String> remedy) {}
}
