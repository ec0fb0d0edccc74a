package dev.ringo.node.mirror;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.reply.MirrorReplies.Listed;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.mirror.MirroredDomain;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which domains a mirror copies or compares. Not thread-safe. */
public final class Selection {
  private static final String EXCHANGED =
      "the cluster at --url has no bucket or domain to mirror that its token may read: --url must name the source, and --to the standby";

  private final List<String> names;
  private final PrintStream warnings;
  private final Set<String> skipped = new HashSet<>();

  /** Selects the domains with some names, or all if there is no name. */
  public Selection(List<String> names, PrintStream warnings) {
    this.names = List.copyOf(names);
    this.warnings = warnings;
  }

  static Map<String, Listed> byPath(List<Listed> domains) {
    return domains.stream().collect(Collectors.toMap(Listed::path, it -> it));
  }

  /** Returns the domains of a source's list that are mirrored. */
  List<Listed> among(List<Listed> atSource) {
    List<Listed> selected = new ArrayList<>();
    for (Listed domain : atSource.stream().filter(this::isNamed).toList()) {
      if (domain.table()) {
        skip(domain, "it is a table, which 'ringo backup' copies");
      } else if (domain.standby()) {
        skip(domain, "it is a standby in the cluster at --url, which should be the source");
      } else {
        selected.add(domain);
      }
    }
    return selected;
  }

  /** Names a domain once, or fails if the user has asked for it. */
  private void skip(Listed domain, String reason) {
    String message = MirroredDomain.nameOf(domain) + " is not mirrored: " + reason;
    if (!names.isEmpty()) {
      throw CommandFailure.usage(message);
    } else if (skipped.add(domain.path())) {
      warnings.println("ringo mirror: " + message);
    }
  }

  /**
   * Fails unless each name is that of a domain that is mirrored.
   *
   * @param acceptsDeleted whether a name may also be that of a standby whose source is gone
   */
  public void requireNames(List<Listed> atSource, List<Listed> atStandby, boolean acceptsDeleted) {
    List<Listed> mirrored = among(atSource);
    for (String name : names) {
      if (mirrored.stream().anyMatch(it -> hasName(it, name))) {
        continue;
      }
      String message = "the source has no bucket or domain " + name + " that its token may read";
      Optional<Listed> other = atStandby.stream().filter(it -> hasName(it, name)).findAny();
      if (other.isPresent() && !other.get().standby()) {
        throw CommandFailure.notFound(
            message
                + ", and the one at --to is no standby: --url must name the source, and --to the standby");
      } else if (other.isEmpty() || !acceptsDeleted) {
        throw CommandFailure.notFound(message);
      }
    }
  }

  /** Fails if there is nothing to mirror, and the sites look as if they were exchanged. */
  void requireDirection(List<Listed> atSource, List<Listed> atStandby) {
    if (looksExchanged(atSource, atStandby)) {
      throw CommandFailure.usage(EXCHANGED);
    }
  }

  /** Only warns of the same, for a mirror that keeps running: its source may get domains later. */
  public void warnOfDirection(List<Listed> atSource, List<Listed> atStandby) {
    if (looksExchanged(atSource, atStandby)) {
      warnings.println("ringo mirror: " + EXCHANGED);
    }
  }

  private boolean looksExchanged(List<Listed> atSource, List<Listed> atStandby) {
    return among(atSource).isEmpty()
        && (atSource.stream().anyMatch(Listed::standby)
            || atStandby.stream().anyMatch(it -> !it.standby() && !it.table()));
  }

  /** Returns the selected standbys that the source does not have. */
  List<Listed> withoutSource(List<Listed> atSource, List<Listed> atStandby) {
    Map<String, Listed> selected = byPath(among(atSource));
    return atStandby.stream()
        .filter(it -> it.standby() && isNamed(it) && !selected.containsKey(it.path()))
        .toList();
  }

  private boolean isNamed(Listed domain) {
    return names.isEmpty() || names.stream().anyMatch(name -> hasName(domain, name));
  }

  private static boolean hasName(Listed domain, String name) {
    return domain.path().equals(PercentEncoding.encode(name));
  }
}
