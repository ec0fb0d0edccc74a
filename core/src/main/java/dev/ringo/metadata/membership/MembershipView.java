package dev.ringo.metadata.membership;

import dev.ringo.metadata.membership.MaxClique.BrokenLink;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The Akka cluster as one process sees it. Processes are given by their Akka uids.
 *
 * @param members those that are not downed, oldest first; none before this one has joined
 * @param stores the members that have a store
 * @param joining the members that not all others are known to have seen
 * @param brokenLinks pairs of an observer and a member that it does not reach
 * @param exited the members whose exit this process has proven
 */
public record MembershipView(
    List<Long> members,
    Set<Long> stores,
    Set<Long> joining,
    List<BrokenLink<Long>> brokenLinks,
    Set<Long> exited) {

  boolean isUnreachable(long member) {
    return exited.contains(member) || brokenLinks.stream().anyMatch(link -> link.other() == member);
  }

  /** Returns the largest set of candidates that all reach each other. */
  Set<Long> largestClique(Predicate<Long> isCandidate) {
    Map<Boolean, List<Long>> byKind =
        members.stream().filter(isCandidate).collect(Collectors.partitioningBy(stores::contains));
    return MaxClique.largest(byKind.get(true), byKind.get(false), brokenLinks);
  }
}
