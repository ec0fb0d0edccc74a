package dev.ringo.monitoring;

import dev.ringo.job.JobStatus;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The state of the cluster, the advice on it, and a sentence that explains it. */
record Verdict(State state, Optional<Advice> advice, String summary) {

  private static final int MAX_NAMED = 3;

  private Verdict(State state, Advice advice, String summary) {
    this(state, Optional.of(advice), summary);
  }

  static Verdict on(ClusterHealth health) {
    Verdict verdict =
        worst(health)
            .withJobs(health.unhealthyJobs())
            .withDelay(health)
            .withTruncated(health.truncated())
            .withSlow(health)
            .withRetired(health.outage().retired())
            .withSingleDisk(health)
            .withCertificate(health.certificate())
            .withRollbacks(health.outage())
            .withDiverged(health.metadata().diverged())
            .withZones(health.outage().criticalZones());
    if (health.missingNodes().isEmpty()) {
      return verdict;
    }
    return new Verdict(
        verdict.state(),
        verdict.advice().orElseGet(() -> Advice.restart(health)),
        verdict.summary() + " Missing: " + names(health.missingNodes()));
  }

  private Verdict withJobs(List<ClusterHealth.NodeJob> unhealthy) {
    if (unhealthy.isEmpty()) {
      return this;
    }
    JobStatus job = unhealthy.get(0).job();
    String note =
        "The job %s %s on %s (%s).%s"
            .formatted(
                job.name(),
                job.state() == JobStatus.State.FAILING ? "keeps failing" : "has stalled",
                unhealthy.get(0).node(),
                job.problems().get(0),
                unhealthy.size() > 1
                    ? " "
                        + count(unhealthy.size() - 1, "other job has", "other jobs have")
                        + " problems too."
                    : "");
    Optional<Advice> remedy =
        unhealthy.stream()
            .flatMap(
                it ->
                    it.job().problems().stream()
                        .flatMap(problem -> problem.remedy().stream())
                        .map(command -> Advice.grantAccess(it.node(), command)))
            .findFirst();
    if (remedy.isPresent()) {
      return new Verdict(
          Collections.max(List.of(state, State.DEGRADED)), remedy, note + " " + summary);
    }
    boolean isBestAdvice =
        advice.map(it -> it.equals(Advice.WAIT) || it.equals(Advice.UNBLOCK)).orElse(true);
    return state == State.OK
        ? new Verdict(State.DEGRADED, Advice.JOBS, note + " " + summary)
        : new Verdict(
            state, isBestAdvice ? Optional.of(Advice.JOBS) : advice, summary + " " + note);
  }

  private Verdict withDelay(ClusterHealth health) {
    Duration delay = health.rebuild().delay();
    boolean isMove = health.missingNodes().isEmpty();
    long waiting =
        isMove ? health.leaving() + health.misplacedOwners() : health.rebuild().replicas();
    String note =
        isMove
            ? " Rebalancing starts in %s s."
            : " The rebuild waits up to %s s more for missing nodes to return.";
    return delay.isZero() || waiting == 0 || state.compareTo(State.SOME_UNAVAILABLE) >= 0
        ? this
        : new Verdict(state, advice, summary + note.formatted(delay.toSeconds() + 1));
  }

  private Verdict withTruncated(List<NodeName> nodes) {
    String note =
        " More chunks may be offline, because too many replicas are missing, unreadable or loading to list them all on ";
    return nodes.isEmpty() ? this : new Verdict(state, advice, summary + note + names(nodes));
  }

  private static boolean isStalled(ClusterHealth health) {
    return health.rebuild().activity() == RebuildProgress.Activity.STALLED;
  }

  private Verdict withSlow(ClusterHealth health) {
    List<String> slow = health.outage().slow().stream().map(Object::toString).toList();
    boolean isWorst = advice.map(Advice.WAIT::equals).orElse(health.missingNodes().isEmpty());
    return slow.isEmpty()
        ? this
        : new Verdict(
            state,
            isWorst ? Optional.of(Advice.SLOW_DISK) : advice,
            summary + " Slow stores: " + String.join(", ", slow) + ".");
  }

  private static boolean hasSlowStore(ClusterHealth health) {
    return !health.outage().slow().isEmpty();
  }

  private Verdict withRetired(List<Outage.RetiredStore> retired) {
    boolean isServing = state.compareTo(State.UNDER_REPLICATED) <= 0;
    return retired.isEmpty()
        ? this
        : new Verdict(
            state,
            isServing ? Optional.of(Advice.REPLACE_DISK) : advice,
            summary + " Retired stores: " + names(retired));
  }

  private Verdict withSingleDisk(ClusterHealth health) {
    return health.writesToSingleDisk()
        ? new Verdict(
            state,
            advice,
            summary + " Writes go to a single " + (health.onDisk() ? "disk." : "node."))
        : this;
  }

  private Verdict withRollbacks(Outage outage) {
    return outage.rolledBack().isEmpty()
        ? this
        : new Verdict(
            state,
            advice,
            summary + " Started on a rolled-back directory: " + names(outage.rolledBack()));
  }

  private Verdict withDiverged(List<String> addresses) {
    return addresses.isEmpty()
        ? this
        : new Verdict(
            state,
            Advice.CHOOSE_HISTORY,
            summary
                + " Warning: the cluster has two histories. The other was seen at "
                + names(addresses));
  }

  private Verdict withZones(List<String> critical) {
    String warning = " Warning: losing one zone would leave no majority of the nodes: ";
    return critical.isEmpty()
        ? this
        : new Verdict(state, advice, summary + warning + names(critical));
  }

  private Verdict withCertificate(Optional<CertificateExpiry> certificate) {
    Optional<String> warning = certificate.flatMap(CertificateExpiry::warning);
    if (warning.isEmpty()) {
      return this;
    }
    boolean isWorst =
        certificate.orElseThrow().hasPassed() && state.compareTo(State.CERTIFICATE_EXPIRED) < 0;
    return isWorst
        ? new Verdict(State.CERTIFICATE_EXPIRED, Advice.RENEW, warning.get() + " " + summary)
        : new Verdict(state, advice, summary + " " + warning.get());
  }

  private static String names(List<?> nodes) {
    int more = nodes.size() - MAX_NAMED;
    return nodes.stream()
        .limit(MAX_NAMED)
        .map(Object::toString)
        .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more." : "."));
  }

  private static Verdict worst(ClusterHealth health) {
    boolean isAll = health.unavailable() == health.chunks();
    State lost = isAll ? State.UNAVAILABLE : State.SOME_UNAVAILABLE;
    if (health.metadata().isInMinority()) {
      return new Verdict(
          State.UNAVAILABLE,
          Advice.restoreMajority(health),
          "The metadata log has no leader: this node reaches no majority of the voters.");
    } else if (health.nodes() == 0 && !health.missingNodes().isEmpty()) {
      return new Verdict(
          State.UNAVAILABLE,
          Advice.restartOrForget(health),
          "No cluster has formed, because too few of its nodes are running.");
    } else if (health.nodes() == 0) {
      return new Verdict(
          State.UNAVAILABLE, Advice.moreNodes(health), "The cluster has no storage nodes.");
    } else if (health.unavailable() > 0) {
      return new Verdict(
          lost,
          Advice.restartOrForget(health),
          count(health.unavailable(), "chunk is", "chunks are")
              + " offline: "
              + whyOffline(health));
    } else if (health.missing() > 0) {
      return new Verdict(
          lost,
          Advice.restartOrForget(health),
          count(health.missing(), "chunk has", "chunks have")
              + " no readable replica on any reachable node.");
    } else if (!health.readOnlyNodes().isEmpty()) {
      return new Verdict(
          State.READ_ONLY,
          Advice.freeSpace(health),
          count(health.readOnlyNodes().size(), "node rejects", "nodes reject")
              + " writes: "
              + names(health.readOnlyNodes()));
    }
    return replicationVerdict(health);
  }

  private static Verdict replicationVerdict(ClusterHealth health) {
    String underReplicated =
        count(health.incomplete(), "chunk is", "chunks are") + " under-replicated";
    if (!health.unreachable().isEmpty()) {
      String unresponsive =
          "%s of %s %s not answer"
              .formatted(
                  health.unreachable().size(),
                  count(health.nodes(), "node", "nodes"),
                  health.unreachable().size() == 1 ? "does" : "do");
      return new Verdict(
          State.UNDER_REPLICATED,
          Advice.restart(health),
          unresponsive + (health.incomplete() > 0 ? "; " + underReplicated + "." : "."));
    } else if (health.incomplete() > 0) {
      return incompleteVerdict(health, underReplicated);
    } else if (health.damaged() > 0) {
      return new Verdict(
          State.UNDER_REPLICATED,
          Advice.SCRUB,
          count(health.damaged(), "damaged range is", "damaged ranges are") + " not repaired yet.");
    } else if (health.differing() > 0) {
      return new Verdict(
          State.UNDER_REPLICATED,
          Advice.REPORT,
          count(health.differing(), "entry is", "entries are")
              + " intact but different on two replicas: see the logs.");
    }
    return new Verdict(State.OK, Optional.empty(), healthySummary(health));
  }

  /** Blames missing nodes only if they have replicas, or if there is no place without them. */
  private static Verdict incompleteVerdict(ClusterHealth health, String underReplicated) {
    Outage.Causes causes = health.outage().causes();
    boolean needsMissingNodes = causes.hasAbsentReplica();
    Advice advice = Advice.WAIT;
    String detail = ".";
    if (health.nodes() < health.targetReplicas()) {
      needsMissingNodes = true;
      advice = Advice.moreNodes(health);
      detail =
          ": %s nodes are required, and there %s."
              .formatted(health.targetReplicas(), are(health.nodes()));
    } else if (causes.shortage().isPresent()) {
      boolean lacksSpace = !causes.nearlyFull().isEmpty();
      advice = lacksSpace ? Advice.SPACE_FOR_FRAGMENTS : Advice.morePlaces(health);
      detail =
          ", and a fragment has no place: "
              + causes.shortage().get()
              + "."
              + (lacksSpace ? " Nearly full: " + names(causes.nearlyFull()) : "");
    } else if (isStalled(health)) {
      advice = health.damaged() > 0 ? Advice.SCRUB : Advice.UNBLOCK;
      detail = ", and the rebuild has stalled.";
    } else if (health.catchingUp() > 0 && !hasSlowStore(health)) {
      detail = "; " + count(health.catchingUp(), "is", "are") + " catching up.";
    }
    return new Verdict(
        State.UNDER_REPLICATED,
        needsMissingNodes && !health.missingNodes().isEmpty() ? Advice.restart(health) : advice,
        underReplicated + detail);
  }

  private static String whyOffline(ClusterHealth health) {
    if (health.outage().undecodable() == health.unavailable()) {
      return "too few fragments are reachable.";
    }
    return health.outage().awaited().isEmpty()
        ? "the files of all in-sync replicas are damaged or missing."
        : "no in-sync replica is reachable.";
  }

  /** Describes the current activity of a healthy cluster. */
  private static String healthySummary(ClusterHealth health) {
    String entries = "with " + count(health.behind(), "entry", "entries") + " to go.";
    boolean isPaused =
        hasSlowStore(health) && health.rebuild().activity() == RebuildProgress.Activity.IDLE;
    if ((isPaused || isStalled(health))
        && health.leaving() + health.misplacedOwners() + health.catchingUp() > 0) {
      return hasSlowStore(health)
          ? "All data is fully replicated. Moves to slow stores are paused."
          : "All data is fully replicated, but moving it has stalled. " + Advice.UNBLOCK.todo();
    } else if (health.leaving() + health.misplacedOwners() > 0) {
      return "Data is moving: %s and %s are on their way to other nodes%s"
          .formatted(
              count(health.leaving(), "replica", "replicas"),
              count(health.misplacedOwners(), "owner", "owners"),
              health.behind() > 0 ? ", " + entries : ".");
    } else if (health.catchingUp() > 0) {
      String catchingUp = count(health.catchingUp(), "replica is", "replicas are");
      return "Data is moving: " + catchingUp + " catching up, " + entries;
    } else if (health.joining() + health.leavingNodes() > 0) {
      return count(health.joining(), "node joins", "nodes join")
          + " and "
          + count(health.leavingNodes(), "leaves.", "leave.");
    }
    if (health.nodes() == 1) {
      return "The only node is up. It keeps a single copy of all data, which is replicated when other nodes join.";
    }
    String up = "All " + health.nodes() + " nodes are up";
    return health.chunks() == 0
        ? up + "; there are no domains yet."
        : up + ", and " + count(health.chunks(), "chunk is", "chunks are") + " fully replicated.";
  }

  private static String are(int nodes) {
    return nodes == 1 ? "is 1" : "are " + nodes;
  }

  private static String count(long number, String singular, String plural) {
    return String.format(Locale.ROOT, "%,d ", number) + (number == 1 ? singular : plural);
  }
}
