package dev.ringo.retention;

import dev.ringo.format.codec.BinaryCodec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A bucket's CORS rules, lifecycle rules and public access. Each list is replaced as a whole. */
public record BucketRules(
    List<CorsRule> cors, List<LifecycleRule> lifecycle, List<PublicGrant> grants) {

  public static final BucketRules NONE = new BucketRules(List.of(), List.of(), List.of());

  /** The size limit of each list. Every member keeps the rules of all buckets in memory. */
  public static final int MAX_BYTES = 20 * 1024;

  /** Whether anybody may take an action on a key, or on the prefix of a listing. */
  public boolean isPublic(PublicGrant.Action action, String name) {
    return grants.stream().anyMatch(grant -> grant.allows(action, name));
  }

  /** Whether a change is within {@link #MAX_BYTES}. */
  public static boolean fits(PolicyChange change) {
    return encode(change).length <= MAX_BYTES;
  }

  private static byte[] encode(PolicyChange change) {
    return BinaryCodec.of(PolicyChange.class).encode(change);
  }

  /** Returns the rules for a backup: three URL-safe words, separated by commas. */
  public String format() {
    return Stream.of(
            new PolicyChange.SetCors(cors),
            new PolicyChange.SetLifecycle(lifecycle),
            new PolicyChange.SetGrants(grants))
        .map(change -> Base64.getUrlEncoder().withoutPadding().encodeToString(encode(change)))
        .collect(Collectors.joining(","));
  }

  /** Returns the change in one word of {@link #format}; empty if it is malformed. */
  public static Optional<PolicyChange> parse(String word) {
    try {
      return Optional.of(
              BinaryCodec.of(PolicyChange.class).read(Base64.getUrlDecoder().decode(word)))
          .filter(
              change ->
                  change instanceof PolicyChange.SetCors
                      || change instanceof PolicyChange.SetLifecycle
                      || change instanceof PolicyChange.SetGrants);
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }
}
