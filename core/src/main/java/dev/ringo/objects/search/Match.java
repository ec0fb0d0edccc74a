package dev.ringo.objects.search;

import dev.ringo.format.EntryHead;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.ObjectEntry;

/**
 * An entry that a {@link KeySearch} has found.
 *
 * @param position see {@link Positions}
 * @param frames as much of the entry as the search asked for
 */
public record Match(long position, EntrySummary summary, byte[] frames) {

  /** The maximum encoded size without the frames. */
  static final int OVERHEAD = Long.BYTES + EntrySummary.MAX_BYTES + Integer.BYTES;

  public long chunk() {
    return Positions.chunkOf(position);
  }

  /** Decodes the frames, which must include at least the head. */
  public EntryScan scan() {
    EntryScan scan = new EntryScan(frames, 0);
    scan.next();
    return scan;
  }

  /** Describes the entry, given at least its head. A native value gets its MD5 as entity tag. */
  public ObjectEntry entry() {
    EntryScan scan = scan();
    Metadata metadata = MetadataCodec.fromEntry(scan);
    Attributes attributes = Attributes.of(metadata).withNativeEtag(() -> EntryHead.md5(scan));
    return new ObjectEntry(
        scan.frame().id(), chunk(), EntryHead.valueLength(scan), metadata, attributes);
  }
}
