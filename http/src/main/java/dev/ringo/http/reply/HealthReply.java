package dev.ringo.http.reply;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.ringo.monitoring.Advice;
import dev.ringo.monitoring.IndexProgress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The reply of {@code /mon/ring/health}. {@code openapi.yaml} explains its fields. */
public record HealthReply(
    String state,
    String summary,
    int nodes,
    List<String> unreachable,
    List<Missing> missingNodes,
    List<NodeProblem> retiredStores,
    List<String> slowStores,
    @JsonUnwrapped Counts counts,
    List<NodeProblem> readOnlyNodes,
    List<Move> moving,
    Optional<String> removalPaused,
    Optional<String> removalDelayed,
    Log metadata,
    IndexProgress index,
    Rebuild rebuild,
    Optional<Certificate> certificate,
    Optional<Backup> backup,
    @JsonInclude(NON_EMPTY) List<Restore> unfinishedRestores,
    Optional<Standby> standby,
    @JsonInclude(NON_DEFAULT) boolean insecure,
    @JsonInclude(NON_EMPTY) List<String> inMemory,
    @JsonUnwrapped Losses losses,
    @JsonInclude(NON_EMPTY) List<String> publicBuckets,
    Optional<Integer> s3Port,
    Optional<String> since,
    Optional<Advice> advice) {

  /** The numbers of nodes, chunks, replicas and entries in each state. */
  public record Counts(
      int joining,
      int leavingNodes,
      long chunks,
      long missing,
      long incomplete,
      long unavailable,
      long singleCopy,
      long catchingUp,
      long leaving,
      long misplacedOwners,
      long behindEntries,
      long damaged,
      long repaired,
      long differing,
      long quarantined) {}

  /** The fields that are present only after nodes were lost, or if a zone is critical. */
  @JsonInclude(NON_EMPTY)
  public record Losses(
      List<String> unavailableTables,
      List<String> unavailableDomains,
      List<OfflineChunks> offlineChunks,
      List<String> awaitedNodes,
      List<String> forgottenNodes,
      List<String> criticalZones,
      Optional<String> forgetVersion,
      Optional<Forecast> forget) {}

  /**
   * The offline chunks of a domain or table, and how many have no replica, or too few fragments.
   */
  public record OfflineChunks(String name, long chunks, long missing, long undecodable) {}

  /** The nodes that can be forgotten, and what that may lose. */
  public record Forecast(List<String> nodes, List<String> risks) {}

  public record Missing(String node, String since) {}

  public record NodeProblem(String node, String reason) {}

  public record Move(
      String id, String domain, String path, long chunk, String node, long entries, long behind) {}

  /** The metadata log. Its voters are known only while it has a leader. */
  public record Log(
      long offset,
      Optional<String> leader,
      Optional<Integer> voters,
      Optional<Long> votersUp,
      Optional<String> problem,
      List<LogCopy> copies) {}

  /** A node's copy of the metadata log. It has no lag if it is unreachable. */
  public record LogCopy(String node, String role, OptionalLong lag) {}

  public record Rebuild(
      long replicasLeft,
      long bytesLeft,
      long bytesPerSecond,
      Optional<Long> secondsLeft,
      @JsonInclude(NON_EMPTY) List<CountChange> countChanges) {}

  public record CountChange(String domain, int replicas, long chunksLeft) {}

  public record Certificate(String node, String expires, long secondsLeft) {}

  public record Backup(String time, long ageSeconds) {}

  /**
   * An unfinished restore into a domain or table.
   *
   * @param backup the time of the backup that it reads
   * @param abandon the command that gives it up
   */
  public record Restore(String domain, String backup, String abandon) {}

  /**
   * The standbys of this cluster.
   *
   * @param slowest the one with the highest lag, if the caller may read it
   * @param lagSeconds its lag; empty if no standby has ever been level with its source
   * @param incomplete the number of standbys that have never been level
   * @param stopped the number of domains whose mirror has stopped, of which some are named
   * @param warning why a failover would now lose more than the last minutes, in sentences
   */
  public record Standby(
      long domains,
      Optional<String> slowest,
      Optional<Double> lagSeconds,
      long incomplete,
      long stopped,
      List<MirrorProblem> problems,
      Optional<String> warning) {}

  public record MirrorProblem(String domain, String reason) {}
}
