package dev.ringo.http.management;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.stream.Collectors.groupingBy;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.reply.JobsReply;
import dev.ringo.job.JobStatus;
import dev.ringo.job.JobStatus.Problem;
import dev.ringo.metadata.view.MissingNode;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.NodeJob;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the background jobs to a caller. Items and causes may name any domain, so only a caller
 * that may read all domains sees them.
 */
record JobReplies(ClusterHealth health, Caller caller) {

  private static final String HIDDEN_ITEM = "an item";
  private static final String HIDDEN_CAUSE =
      "only a token that may read all domains sees the cause";

  /** Returns a row for each job, or for each job and node. */
  JobsReply reply(boolean byNode) {
    List<String> unreachable =
        Stream.concat(
                health.unreachable().stream().map(Object::toString),
                health.missingNodes().stream().map(MissingNode::name))
            .distinct()
            .toList();
    return new JobsReply(
        health.jobs().stream()
            .collect(groupingBy(it -> List.of(it.job().name(), byNode ? it.node() : "")))
            .values()
            .stream()
            .map(jobs -> sum(jobs, byNode))
            .sorted(comparing(JobsReply.Row::name).thenComparing(row -> row.node().orElse("")))
            .toList(),
        unreachable,
        health.withoutJobs().stream()
            .map(Object::toString)
            .filter(node -> !unreachable.contains(node))
            .toList());
  }

  /** Returns the summary of health, which quotes a job's problem. */
  String summary() {
    String summary = health.summary();
    for (NodeJob on : health.unhealthyJobs()) {
      for (Problem problem : on.job().problems()) {
        summary = summary.replace(problem.toString(), visible(problem).toString());
      }
    }
    return summary;
  }

  private JobsReply.Row sum(List<NodeJob> jobs, boolean byNode) {
    List<JobStatus> all = jobs.stream().map(NodeJob::job).toList();
    return new JobsReply.Row(
        all.get(0).name(),
        byNode ? Optional.of(jobs.get(0).node().toString()) : Optional.empty(),
        all.stream().map(JobStatus::state).max(naturalOrder()).orElseThrow().label(),
        all.stream().mapToLong(JobStatus::backlog).sum(),
        all.stream().mapToLong(JobStatus::failed).sum(),
        all.stream()
            .flatMap(it -> it.lastSuccess().stream())
            .max(naturalOrder())
            .map(Status::seconds),
        jobs.stream()
            .flatMap(on -> on.job().lastError().stream().map(it -> problem(on, it)))
            .max(comparing(JobsReply.Problem::since)),
        jobs.stream()
            .flatMap(on -> on.job().problems().stream().map(it -> problem(on, it)))
            .toList());
  }

  private JobsReply.Problem problem(NodeJob on, Problem problem) {
    Problem shown = visible(problem);
    return new JobsReply.Problem(
        on.node().toString(),
        shown.item(),
        shown.cause(),
        Status.seconds(shown.since()),
        shown.remedy());
  }

  private Problem visible(Problem problem) {
    return caller.may(Permission.READ, Optional.empty())
        ? problem
        : new Problem(HIDDEN_ITEM, HIDDEN_CAUSE, problem.since(), Optional.empty());
  }
}
