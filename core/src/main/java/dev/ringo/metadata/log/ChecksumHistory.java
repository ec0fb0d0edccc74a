package dev.ringo.metadata.log;

import java.util.Arrays;
import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The chained checksums of a log's latest positions, which outlast their entries. They reveal a
 * fork within a segment of the {@link Lineage}: a leader that is restored with its memory keeps its
 * term, and uses offsets a second time. Immutable.
 *
 * @param pages the checksums of consecutive positions, by the offset of the first
 */
record ChecksumHistory(PSortedMap<Long, int[]> pages) {

  static final ChecksumHistory EMPTY = new ChecksumHistory(TreePMap.empty());

  /** The number of positions that are kept at least. They take about 1 MiB. */
  static final int CAPACITY = 256 * 1024;

  private static final int PAGE_LENGTH = 256;

  /** Adds the position that follows the last one. */
  ChecksumHistory plus(MetadataPosition position) {
    Map.Entry<Long, int[]> last = pages.floorEntry(position.offset());
    if (last == null || last.getValue().length == PAGE_LENGTH) {
      PSortedMap<Long, int[]> kept =
          pages.size() > CAPACITY / PAGE_LENGTH ? pages.minusFirstEntry() : pages;
      return new ChecksumHistory(kept.plus(position.offset(), new int[] {position.checksum()}));
    }
    int[] page = Arrays.copyOf(last.getValue(), last.getValue().length + 1);
    page[page.length - 1] = position.checksum();
    return new ChecksumHistory(pages.plus(last.getKey(), page));
  }

  /** Whether the log is known to have had another checksum at a position's offset. */
  boolean contradicts(MetadataPosition position) {
    Map.Entry<Long, int[]> page = pages.floorEntry(position.offset());
    return page != null
        && position.offset() - page.getKey() < page.getValue().length
        && page.getValue()[(int) (position.offset() - page.getKey())] != position.checksum();
  }
}
