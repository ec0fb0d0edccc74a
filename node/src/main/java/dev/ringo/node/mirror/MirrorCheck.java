package dev.ringo.node.mirror;

import dev.ringo.http.reply.MirrorReplies.Erased;
import dev.ringo.http.reply.MirrorReplies.Hashed;
import dev.ringo.http.reply.MirrorReplies.Listed;
import dev.ringo.http.reply.MirrorReplies.Settings;
import dev.ringo.model.ScanCursor;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Pause;
import dev.ringo.node.remote.Reply;
import dev.ringo.node.remote.mirror.MirroredDomain;
import dev.ringo.node.remote.mirror.Site;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.StandbyPolicy;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a domain with its standby: the live versions up to the source's end at the start, the
 * settings and the erasures. Both sides read their values, and list hashes in the order of the
 * source's log. Writers and the mirror may continue, so what differs is read again after a pause
 * before it counts.
 */
public final class MirrorCheck {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final int RECHECKS = 5;
  private static final int MAX_SUSPECTS = 1000;
  private static final int MAX_NAMED = 20;

  private static final String GAPS =
      "the standby lacks entries that the source could not read: see its 'ringo status'";

  /**
   * A position at which the sides differed. A side that lacked the version never gets it.
   *
   * @param stretch the number of versions with a known position that the standby had up to it
   */
  private record Suspect(long stretch, Optional<Hashed> inSource, Optional<Hashed> inStandby) {

    /**
     * A small value at the standby is lost together with its key and its position in the source.
     */
    boolean isLostAtStandby() {
      return inSource.isEmpty()
          && inStandby.filter(it -> it.isUnreadable() && it.source().isEmpty()).isPresent();
    }
  }

  private final MirroredDomain source;
  private final MirroredDomain standby;
  private final Listed domain;
  private final PrintStream out;
  private final List<Suspect> suspects = new ArrayList<>();
  private long differences;

  private MirrorCheck(Site source, Site standby, Listed domain, PrintStream out) {
    this.source = source.domain(domain);
    this.standby = standby.domain(domain);
    this.domain = domain;
    this.out = out;
  }

  /** Prints the result for each selected domain, and returns whether all are equal. */
  public static boolean all(Site source, Site standby, Selection selection, PrintStream out) {
    List<Listed> atStandby = standby.list();
    List<Listed> atSource = source.list();
    selection.requireDirection(atSource, atStandby);
    Map<String, Listed> copies = Selection.byPath(atStandby);
    boolean isEqual = true;
    for (Listed domain : selection.among(atSource)) {
      Optional<Listed> copy = Optional.ofNullable(copies.get(domain.path()));
      isEqual &= new MirrorCheck(source, standby, domain, out).run(copy);
    }
    for (Listed copy : selection.withoutSource(atSource, atStandby)) {
      out.println(
          MirroredDomain.nameOf(copy) + ": differs: the source has no such bucket or domain");
      isEqual = false;
    }
    return isEqual;
  }

  private boolean run(Optional<Listed> copy) {
    try {
      ScanCursor end = source.end();
      if (copy.isEmpty()) {
        report("the standby lacks it");
      } else if (!standby.position().gaps().isEmpty()) {
        report(GAPS);
      } else if (persists(() -> source.hasEntries(position(), end))) {
        report("the standby lacks the newest entries: see its lag in 'ringo status'");
      } else {
        long versions = compare(position());
        if (!standby.position().gaps().isEmpty()) {
          report(GAPS);
        }
        if (persists(this::lacksSettings)) {
          report("the settings");
        }
        if (persists(this::lacksErasures)) {
          report("the standby lacks erasures");
        }
        if (differences == 0) {
          out.printf("%s: equal (versions: %d)%n", MirroredDomain.nameOf(domain), versions);
        }
      }
      return differences == 0;
    } catch (CommandFailure e) {
      out.println(MirroredDomain.nameOf(domain) + ": not checked: " + e.getMessage());
      return false;
    }
  }

  private ScanCursor position() {
    return Reply.cursor(standby.position().position());
  }

  private void report(String difference) {
    differences++;
    out.println(MirroredDomain.nameOf(domain) + ": differs: " + difference);
  }

  private boolean persists(BooleanSupplier differs) {
    for (int check = 0; differs.getAsBoolean(); check++) {
      if (check == RECHECKS) {
        return true;
      }
      Pause.forNanos(PAUSE.toNanos());
    }
    return false;
  }

  private boolean lacksSettings() {
    Settings copy = standby.settings();
    return !StandbyPolicy.changes(policyIn(copy), copy.replicas(), policyIn(source.settings()))
        .isEmpty();
  }

  private static RetentionPolicy policyIn(Settings settings) {
    return settings
        .decode()
        .orElseThrow(() -> CommandFailure.failed("unknown settings: upgrade this command"));
  }

  private boolean lacksErasures() {
    List<Erased> needed = source.erasures();
    Map<String, Long> upTo =
        standby.erasures().stream().collect(Collectors.toMap(Erased::id, Erased::upTo));
    return needed.stream().anyMatch(it -> upTo.getOrDefault(it.id(), -1L) < it.upTo());
  }

  /** Merges the lists of both sides, and returns the number of versions. */
  private long compare(ScanCursor end) {
    Versions ofSource = new Versions(source, it -> Optional.of(it.next()), end);
    Versions ofStandby = new Versions(standby, Hashed::source, end);
    long versions = 0;
    long stretch = 0;
    while (differences < MAX_NAMED) {
      ScanCursor next = Collections.min(List.of(ofSource.position(), ofStandby.position()));
      if (next.equals(Versions.END)) {
        break;
      }
      Optional<Hashed> copy = ofStandby.takeAt(next);
      stretch += copy.flatMap(Hashed::source).isPresent() ? 1 : 0;
      Suspect pair = new Suspect(stretch, ofSource.takeAt(next), copy);
      versions += pair.inSource().isPresent() ? 1 : 0;
      if (!isEqual(pair) && suspects.add(pair) && suspects.size() == MAX_SUSPECTS) {
        recheck();
      }
    }
    recheck();
    return versions;
  }

  private static boolean isUnreadable(Suspect pair) {
    return Stream.of(pair.inSource(), pair.inStandby())
        .flatMap(Optional::stream)
        .anyMatch(Hashed::isUnreadable);
  }

  private static boolean isEqual(Suspect pair) {
    return !isUnreadable(pair)
        && pair.inSource().flatMap(Hashed::hash).equals(pair.inStandby().flatMap(Hashed::hash));
  }

  /** An entry that has filled a gap is later in the standby than in the source. */
  private void dropMoved() {
    Set<Optional<String>> moved = hashesOnlyIn(Suspect::inSource, Suspect::inStandby);
    moved.retainAll(hashesOnlyIn(Suspect::inStandby, Suspect::inSource));
    suspects.removeIf(it -> moved.contains(it.inSource().or(it::inStandby).flatMap(Hashed::hash)));
  }

  private Set<Optional<String>> hashesOnlyIn(
      Function<Suspect, Optional<Hashed>> side, Function<Suspect, Optional<Hashed>> other) {
    return suspects.stream()
        .filter(it -> other.apply(it).isEmpty())
        .flatMap(it -> side.apply(it).stream())
        .filter(it -> !it.isUnreadable())
        .map(Hashed::hash)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Takes a lost entry of the standby for a version that it lacks between the same neighbours. */
  private void pairLost() {
    for (Suspect lost : suspects.stream().filter(Suspect::isLostAtStandby).toList()) {
      suspects.stream()
          .filter(it -> it.stretch() == lost.stretch() && it.inStandby().isEmpty())
          .findFirst()
          .ifPresent(
              lacking -> {
                suspects.remove(lacking);
                suspects.set(
                    suspects.indexOf(lost),
                    new Suspect(lost.stretch(), lacking.inSource(), lost.inStandby()));
              });
    }
  }

  private void recheck() {
    dropMoved();
    pairLost();
    persists(
        () -> {
          suspects.replaceAll(
              it ->
                  new Suspect(
                      it.stretch(),
                      reread(source, it.inSource()),
                      reread(standby, it.inStandby())));
          suspects.removeIf(MirrorCheck::isEqual);
          // Waiting does not make an entry readable.
          return !suspects.stream().allMatch(MirrorCheck::isUnreadable);
        });
    for (Suspect it : suspects.subList(0, Math.min(suspects.size(), MAX_NAMED))) {
      report(describe(it));
    }
    if (differences >= MAX_NAMED && !suspects.isEmpty()) {
      report("there may be more");
    }
    suspects.clear();
  }

  private static String describe(Suspect pair) {
    String state;
    if (pair.inStandby().filter(Hashed::isUnreadable).isPresent()) {
      state = "unreadable at the standby";
    } else if (pair.inSource().filter(Hashed::isUnreadable).isPresent()) {
      state = "unreadable at the source";
    } else if (pair.inStandby().isEmpty()) {
      state = "only at the source";
    } else {
      state = pair.inSource().isEmpty() ? "only at the standby" : "not the same";
    }
    Hashed version = pair.inSource().or(pair::inStandby).orElseThrow();
    return Gaps.nameOf(version.path(), version.id(), version.next()) + " is " + state;
  }

  private static Optional<Hashed> reread(MirroredDomain site, Optional<Hashed> version) {
    return version.flatMap(
        old -> {
          ScanCursor next = Reply.cursor(old.next());
          return site.firstHash(EntryCopier.before(next)).stream()
              .filter(it -> it.hash().isPresent() && it.id().equals(old.id()))
              .findAny();
        });
  }

  /** The live versions of one side up to a position in the source. */
  private static final class Versions {
    static final ScanCursor END = new ScanCursor(Long.MAX_VALUE, 1);

    private final MirroredDomain site;
    private final Function<Hashed, Optional<String>> positionOf;
    private final ScanCursor last;
    private final Queue<Hashed> page = new ArrayDeque<>();
    private ScanCursor cursor = ScanCursor.START;
    private boolean isExhausted;

    Versions(MirroredDomain site, Function<Hashed, Optional<String>> positionOf, ScanCursor last) {
      this.site = site;
      this.positionOf = positionOf;
      this.last = last;
    }

    /** Returns the position of the next version in the source, or {@link #END}. */
    ScanCursor position() {
      while (page.isEmpty() && !isExhausted) {
        List<Hashed> lines = site.hashes(cursor);
        lines.stream().filter(it -> it.hash().isPresent()).forEach(page::add);
        ScanCursor next = Reply.cursor(lines.get(lines.size() - 1).next());
        isExhausted = next.compareTo(cursor) <= 0;
        cursor = next;
      }
      return Optional.ofNullable(page.peek())
          .map(it -> positionOf.apply(it).map(Reply::cursor).orElse(ScanCursor.START))
          .filter(it -> it.compareTo(last) <= 0)
          .orElse(END);
    }

    Optional<Hashed> takeAt(ScanCursor position) {
      return position().compareTo(position) == 0 ? Optional.of(page.remove()) : Optional.empty();
    }
  }
}
