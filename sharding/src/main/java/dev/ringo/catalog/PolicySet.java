package dev.ringo.catalog;

import akka.cluster.ddata.AbstractReplicatedData;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The replicated retention policies of a subset of the domains, keyed by internal name. */
final class PolicySet extends AbstractReplicatedData<PolicySet> {

  static final PolicySet EMPTY = new PolicySet(new TreeMap<>());

  /** Sorted, so that equal sets have equal bytes. */
  private final SortedMap<String, RetentionPolicy> domains;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  PolicySet(SortedMap<String, RetentionPolicy> domains) {
    this.domains = domains;
  }

  @JsonValue
  SortedMap<String, RetentionPolicy> domains() {
    return domains;
  }

  @Override
  public PolicySet mergeData(PolicySet other) {
    SortedMap<String, RetentionPolicy> all = new TreeMap<>(domains);
    other.domains.forEach((name, policy) -> all.merge(name, policy, RetentionPolicy::merge));
    return new PolicySet(all);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PolicySet set && domains.equals(set.domains);
  }

  @Override
  public int hashCode() {
    return domains.hashCode();
  }

  RetentionPolicy of(DomainName internalName) {
    return domains.getOrDefault(internalName.latin1(), RetentionPolicy.NONE);
  }

  PolicySet plus(DomainName internalName, RetentionPolicy policy) {
    return mergeData(new PolicySet(new TreeMap<>(Map.of(internalName.latin1(), policy))));
  }
}
