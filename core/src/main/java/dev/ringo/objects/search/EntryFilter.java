package dev.ringo.objects.search;

import dev.ringo.format.CodecTag;
import dev.ringo.format.EntryId;
import dev.ringo.format.TimeSpan;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

/** Selects entries of a key by their summaries. Arrays of ids are sorted. */
public sealed interface EntryFilter {

  EntryFilter ANY = new Any();

  /** A test that receives the entries in the order of a search, and may remember them. */
  interface Matcher {
    boolean matches(long position, EntrySummary entry);
  }

  Matcher newMatcher();

  /** All entries. */
  @CodecTag(0)
  record Any() implements EntryFilter {
    @Override
    public Matcher newMatcher() {
      return (position, entry) -> true;
    }
  }

  /** The versions that were put in a time span, except null versions before a position. */
  @CodecTag(1)
  record Versions(TimeSpan times, long nullVersionsFrom) implements EntryFilter {
    @Override
    public Matcher newMatcher() {
      return (position, entry) ->
          entry.isVersion()
              && (position >= nullVersionsFrom || !entry.isNullVersion())
              && times.contains(new EntryId(entry.id()));
    }
  }

  /** The versions whose origins are not later than an epoch second. */
  @CodecTag(2)
  record CreatedBy(long second) implements EntryFilter {
    @Override
    public Matcher newMatcher() {
      return (position, entry) ->
          entry.isVersion() && new EntryId(entry.subject()).seconds() <= second;
    }
  }

  /** The entries with some roles, each of which has one bit. */
  @CodecTag(3)
  record Roles(int mask) implements EntryFilter {
    static Roles of(EntrySummary.Role... roles) {
      return new Roles(Stream.of(roles).mapToInt(Roles::bitOf).sum());
    }

    private static int bitOf(EntrySummary.Role role) {
      return 1 << role.code();
    }

    @Override
    public Matcher newMatcher() {
      return (position, entry) -> (mask & bitOf(entry.role())) != 0;
    }
  }

  /** The entries with some ids. */
  @CodecTag(4)
  record Ids(long[] ids) implements EntryFilter {
    @Override
    public Matcher newMatcher() {
      return (position, entry) -> Arrays.binarySearch(ids, entry.id()) >= 0;
    }
  }

  /** The starts, parts, manifests and aborts of some uploads. */
  @CodecTag(5)
  record OfUploads(long[] uploads, boolean withParts) implements EntryFilter {
    @Override
    public Matcher newMatcher() {
      return (position, entry) ->
          (withParts || entry.role() != EntrySummary.Role.PART)
              && Arrays.binarySearch(uploads, entry.upload()) >= 0;
    }
  }

  /**
   * For a backward search: the entries that decide the state of some subjects. These are their own
   * entries except replaced tags, and the newest entry of each role that ends a null version.
   */
  @CodecTag(6)
  record Related(long[] subjects) implements EntryFilter {
    @Override
    public Matcher newMatcher() {
      BitSet tagged = new BitSet();
      Set<EntrySummary.Role> seen = EnumSet.noneOf(EntrySummary.Role.class);
      return (position, entry) -> {
        int subject = Arrays.binarySearch(subjects, entry.subject());
        if (subject >= 0 && entry.role() == EntrySummary.Role.TAGS) {
          boolean isNewest = !tagged.get(subject);
          tagged.set(subject);
          return isNewest;
        }
        return (entry.endsNullVersion() && seen.add(entry.role())) || subject >= 0;
      };
    }
  }
}
