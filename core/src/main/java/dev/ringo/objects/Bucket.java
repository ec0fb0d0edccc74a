package dev.ringo.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A domain as the S3 API sees it. Its configuration is in the registers of the policy.
 *
 * @param name the internal name, which a later bucket of the same name does not share
 */
public record Bucket(DomainName name, RetentionPolicy policy) {

  /** The epoch second at which the S3 API created the domain. */
  private static final String CREATED = PolicyChange.BUCKET + "created";

  /** Of two concurrent changes the higher value wins, which keeps more data. */
  private static final String VERSIONING = PolicyChange.BUCKET + "versioning";

  private static final String REGION = PolicyChange.BUCKET + "region:";

  /** Must precede the first removal of a version, see {@link #mayRemoveNativeValues}. */
  public static final PolicyChange ALLOW_REMOVALS =
      new PolicyChange(PolicyChange.BUCKET + "removals", 1);

  private static final Pattern SETTING = Pattern.compile("([ -~]+):(-?\\d{1,18})");

  private static final long SUSPENDED = 1;
  private static final long ENABLED = 2;

  /** Every node keeps the tags of all buckets in memory. */
  private static final int MAX_TAG_BYTES = 4096;

  /** Returns the rules of a new bucket. They must never be applied to an existing domain. */
  public static List<PolicyChange> creation(Instant now) {
    return List.of(PolicyChange.MARK_BUCKET, new PolicyChange(CREATED, now.getEpochSecond()));
  }

  /** Returns the rule that labels a new bucket with a region. It does not affect placement. */
  public static PolicyChange regionRule(String region) {
    return new PolicyChange(REGION + region, 1);
  }

  public Optional<String> region() {
    return policy.startingWith(REGION).keySet().stream()
        .map(rule -> rule.substring(REGION.length()))
        .sorted()
        .findFirst();
  }

  /** Whether the native API created the domain. */
  public boolean isNative() {
    return policy.value(CREATED) == 0;
  }

  /** Returns the time of the creation; 1970 for a domain of the native API. */
  public Instant created() {
    return Instant.ofEpochSecond(policy.value(CREATED));
  }

  public Versioning versioning() {
    long configured = policy.value(VERSIONING);
    if (policy.hasObjectLock()) {
      return Versioning.ENABLED;
    } else if (configured == SUSPENDED) {
      return Versioning.SUSPENDED;
    }
    return configured == 0 && policy.value(CREATED) > 0 ? Versioning.OFF : Versioning.ENABLED;
  }

  /** Returns the change that enables or suspends versioning. */
  public static PolicyChange versioningChange(boolean isEnabled) {
    return new PolicyChange(VERSIONING, isEnabled ? ENABLED : SUSPENDED);
  }

  public SortedMap<String, String> tags() {
    SortedMap<String, String> tags = new TreeMap<>();
    for (String rule : policy.startingWith(PolicyChange.BUCKET_TAGS).keySet()) {
      String[] words = rule.substring(PolicyChange.BUCKET_TAGS.length()).split("[&=]", -1);
      for (int i = 0; i + 1 < words.length; i += 2) {
        tags.put(URLDecoder.decode(words[i], UTF_8), URLDecoder.decode(words[i + 1], UTF_8));
      }
    }
    return tags;
  }

  /**
   * Returns the change that replaces all tags.
   *
   * @throws ObjectException if they have more than 4,096 bytes when URL-encoded
   */
  public PolicyChange tagChange(Map<String, String> tags) {
    StringJoiner text = new StringJoiner("&");
    new TreeMap<>(tags)
        .forEach(
            (key, value) ->
                text.add(URLEncoder.encode(key, UTF_8) + "=" + URLEncoder.encode(value, UTF_8)));
    if (text.length() > MAX_TAG_BYTES) {
      throw new ObjectException(
          ObjectException.Reason.TOO_LARGE,
          "the tags of a bucket are limited to " + MAX_TAG_BYTES + " bytes, URL-encoded");
    }
    long last =
        policy.startingWith(PolicyChange.BUCKET_TAGS).keySet().stream()
            .mapToLong(policy::value)
            .max()
            .orElse(0);
    return new PolicyChange(PolicyChange.BUCKET_TAGS + text, last + 1);
  }

  /**
   * Whether entries may have removed native values. Until then, native reads of these values need
   * not look at the rest of their keys.
   */
  public boolean mayRemoveNativeValues() {
    return policy.marksBucket()
        && (policy.value(CREATED) > 0 || policy.value(ALLOW_REMOVALS.rule()) > 0);
  }

  /** Returns the record that the leases from before a permanent rule have expired. */
  public static PolicyChange announced(PolicyChange rule) {
    return new PolicyChange(rule.rule() + "-announced", 1);
  }

  /**
   * Whether all members act on {@link PolicyChange#MARK_BUCKET} or {@link #ALLOW_REMOVALS}. Both
   * hold from the start in a bucket that the S3 API has created.
   */
  public boolean isAnnounced(PolicyChange rule) {
    return policy.marksBucket() && (!isNative() || policy.value(announced(rule).rule()) > 0);
  }

  /** Returns the configuration for a backup, such as {@code used:1,versioning:2}. */
  public static String formatSettings(RetentionPolicy policy) {
    return policy.startingWith(PolicyChange.BUCKET).keySet().stream()
        .map(rule -> rule.substring(PolicyChange.BUCKET.length()) + ":" + policy.value(rule))
        .collect(Collectors.joining(","));
  }

  /**
   * Returns the changes that restore the result of {@link #formatSettings}; empty if it is
   * malformed.
   */
  public static Optional<List<PolicyChange>> parseSettings(String text) {
    List<PolicyChange> changes = new ArrayList<>();
    for (String setting : text.split(",", -1)) {
      Matcher parts = SETTING.matcher(setting);
      if (!parts.matches()) {
        return Optional.empty();
      }
      changes.add(
          new PolicyChange(PolicyChange.BUCKET + parts.group(1), Long.parseLong(parts.group(2))));
    }
    return Optional.of(changes);
  }
}
