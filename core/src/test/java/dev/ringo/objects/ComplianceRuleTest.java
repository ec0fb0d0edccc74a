package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives the rule through random logs of honest and of hostile sources. */
final class ComplianceRuleTest {
  private static final Instant NOW = Instant.ofEpochSecond(1000);
  private static final ComplianceRule BY_VERSION = new ComplianceRule(Instant.EPOCH);

  private final List<ObjectEntry> log = new ArrayList<>();

  private void append(Attributes attributes) {
    log.add(new ObjectEntry(new EntryId(log.size() + 1L), 0, 0, attributes.applyTo(Metadata.NONE)));
  }

  private List<ObjectVersion> live() {
    return ObjectHistory.of(log).versions();
  }

  private static boolean isAdmitted(
      ComplianceRule rule, Attributes entry, List<ObjectVersion> versions) {
    return versions.stream().noneMatch(it -> rule.forbidsUntil(entry, it).isAfter(NOW));
  }

  private static <T> T anyOf(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Optional<Retention> anyRetention(Random random) {
    Instant until = NOW.plusSeconds(random.nextInt(5) - 1);
    return Optional.of(new Retention(anyOf(List.of(Retention.Mode.values()), random), until))
        .filter(any -> random.nextInt(4) > 0);
  }

  private static Attributes anyLock(Random random, int maxRevision) {
    return new ObjectLock(anyRetention(random), Optional.empty(), random.nextInt(maxRevision + 1))
        .applyTo(Attributes.NONE);
  }

  private Attributes hostileEntry(Random random) {
    Attributes put = anyLock(random, 0).withKind(EntryKind.VALUE);
    List<Attributes> choices =
        new ArrayList<>(
            List.of(
                put,
                put.asNullVersion(),
                anyLock(random, 0),
                Attributes.of(EntryKind.MARKER).asNullVersion(),
                Attributes.of(EntryKind.DELETION)));
    for (ObjectVersion version : live()) {
      choices.add(Attributes.removalOf(version));
      choices.add(Attributes.removalOf(version).asNullVersion());
      choices.add(anyLock(random, 9).asUpdateOf(version));
      choices.add(Attributes.NONE.withSize(7).asUpdateOf(version));
      choices.add(anyLock(random, 9).withEtag("other").asUpdateOf(version));
      choices.add(Attributes.NONE.withTags(Map.of("a", "b")).withSize(7).asUpdateOf(version));
    }
    return anyOf(choices, random);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noBatchOfAdmittedEntriesHarmsALockedVersion(boolean isDomainLocked) {
    ComplianceRule rule = isDomainLocked ? new ComplianceRule(NOW.plusSeconds(1)) : BY_VERSION;
    int checked = 0;
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      log.clear();
      for (int batch = 0; batch < 10; batch++) {
        List<ObjectVersion> before = live();
        for (int i = 0; i < 3; i++) {
          Optional.of(hostileEntry(random))
              .filter(it -> isAdmitted(rule, it, before))
              .ifPresent(this::append);
        }
        for (ObjectVersion locked : before) {
          if (rule.protectionOf(locked).isAfter(NOW)) {
            checked++;
            assertThat(live()).as("seed %d", seed).anyMatch(it -> isIntact(it, locked, rule));
          }
        }
      }
    }
    assertThat(checked).isGreaterThan(1000);
  }

  private static boolean isIntact(ObjectVersion now, ObjectVersion before, ComplianceRule rule) {
    return now.entry().equals(before.entry())
        && now.size() == before.size()
        && now.etag().equals(before.etag())
        && !rule.protectionOf(now).isBefore(rule.protectionOf(before));
  }

  @Test
  void whateverASourceAllowsItsAdministratorIsAdmitted() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      log.clear();
      append(anyLock(random, 0).withKind(EntryKind.VALUE));
      for (int step = 0; step < 10 && !live().isEmpty(); step++) {
        Optional<Attributes> entry = honestEntry(anyOf(live(), random), random);
        assertThat(entry.filter(it -> !isAdmitted(BY_VERSION, it, live())))
            .as("seed %d", seed)
            .isEmpty();
        entry.ifPresent(this::append);
      }
    }
  }

  private static Optional<Attributes> honestEntry(ObjectVersion version, Random random) {
    ObjectLock lock = ObjectLock.of(version);
    try {
      return Optional.of(
          switch (random.nextInt(5)) {
            case 0 -> anyLock(random, 0).withKind(EntryKind.VALUE);
            case 1 -> Attributes.NONE.withTags(Map.of("a", "b")).asUpdateOf(version);
            case 2 ->
                lock.withLegalHold(random.nextBoolean())
                    .applyTo(Attributes.NONE)
                    .asUpdateOf(version);
            case 3 ->
                lock.withRetention(anyRetention(random), () -> NOW, true)
                    .applyTo(Attributes.NONE)
                    .asUpdateOf(version);
            default -> {
              lock.checkRemoval(() -> NOW, true);
              yield Attributes.removalOf(version);
            }
          });
    } catch (ObjectException refused) {
      return Optional.empty();
    }
  }
}
