package dev.ringo.objects.search;

import dev.ringo.format.EntryId;
import java.util.List;

/**
 * A live version or an open upload, of which nothing has been read yet.
 *
 * @param creation the entry that created it
 * @param related the entries that decide its attributes, including the creation
 */
public record LiveEntry(byte[] key, Match creation, List<Match> related) {

  public long position() {
    return creation.position();
  }

  public EntryId origin() {
    return new EntryId(creation.summary().subject());
  }

  /** Whether it is a version other than a delete marker. */
  public boolean hasContent() {
    return creation.summary().hasContent();
  }
}
