package dev.ringo.catalog;

import dev.ringo.retention.DomainRules;
import dev.ringo.retention.RuleChange;
import akka.cluster.ddata.AbstractReplicatedData;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rules of some domains, by the names under which they are kept, as shared by all nodes. */
final class RuleSet extends AbstractReplicatedData<RuleSet> {

  static final RuleSet EMPTY = new RuleSet(new TreeMap<>());

  /** Sorted, so that equal sets have equal bytes. */
  private final SortedMap<String, DomainRules> domains;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  RuleSet(SortedMap<String, DomainRules> domains) {
    this.domains = domains;
  }

  @JsonValue
  SortedMap<String, DomainRules> domains() {
    return domains;
  }

  RuleSet with(DomainName kept, List<RuleChange> changes) {
    SortedMap<String, DomainRules> changed = new TreeMap<>(domains);
    changed.merge(
        kept.latin1(), DomainRules.NONE.with(changes), (before, none) -> before.with(changes));
    return new RuleSet(changed);
  }

  @Override
  public RuleSet mergeData(RuleSet other) {
    SortedMap<String, DomainRules> all = new TreeMap<>(domains);
    other.domains.forEach((name, rules) -> all.merge(name, rules, DomainRules::merge));
    return new RuleSet(all);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RuleSet set && domains.equals(set.domains);
  }

  @Override
  public int hashCode() {
    return domains.hashCode();
  }
}
