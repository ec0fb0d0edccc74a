package dev.ringo.storage.lsm;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * A merge of runs that proceeds one segment at a time. After each step, the inputs and the output
 * are ordinary runs that together have every live record, some of them twice. So searches, purges
 * and recovery need not know about merges, and a merge needs little spare space.
 */
final class Merge {
  /** Limits a step that finds mostly dead records, in segments' worth of uncompressed input. */
  private static final int MAX_INPUT_SEGMENTS = 8;

  private static final double MAX_SIZE_RATIO = 16;

  private final List<Run> inputs;
  private final Run output;

  /** The output has all live records before this one. */
  private IndexRecord position = new IndexRecord();

  Merge(List<Run> inputs, Run output) {
    this.inputs = inputs;
    this.output = output;
  }

  /**
   * Chooses the smallest runs so that at most {@code maxRuns} remain, and further runs that are not
   * much larger than the result. The ratio grows with the index, which keeps the sizes in geometric
   * progression and the write amplification at O(k n^(1/k)) for k runs and n flushes (Bentley and
   * Saxe, "Decomposable searching problems I", 1980).
   */
  static List<Run> choose(List<Run> runs, int maxRuns) {
    if (runs.size() <= maxRuns) {
      return List.of();
    }
    List<Run> sorted = runs.stream().sorted(Comparator.comparingLong(Run::bytes)).toList();
    double flushes = (double) bytesOf(sorted) / Math.max(1, sorted.get(0).bytes());
    double ratio = Math.min(MAX_SIZE_RATIO, Math.max(1, Math.pow(flushes, 1.0 / maxRuns) / 3));
    int count = sorted.size() - maxRuns + 1;
    while (count < sorted.size()
        && sorted.get(count).bytes() <= ratio * bytesOf(sorted.subList(0, count))) {
      count++;
    }
    return sorted.subList(0, count);
  }

  private static long bytesOf(List<Run> runs) {
    return runs.stream().mapToLong(Run::bytes).sum();
  }

  Run output() {
    return output;
  }

  boolean involves(Run run) {
    return output.equals(run) || inputs.contains(run);
  }

  /** Moves about one segment to the output; true if that was the last. A failure changes no run. */
  boolean step(SegmentFiles files, LsmIndex.Sizes sizes, IntPredicate isLive) {
    List<List<Segment>> runs = inputs.stream().map(Run::segments).toList();
    MergingCursor cursor = new MergingCursor(files, runs, position, true, () -> {});
    RunWriter writer = new RunWriter(files, sizes, bytesOf(inputs));
    Optional<Segment> reused = Optional.empty();
    long budget = (long) MAX_INPUT_SEGMENTS * sizes.segmentBytes();
    while (cursor.isValid() && budget > 0 && !writer.hasFilledSegment()) {
      reused = cursor.skipWholeSegment(sizes.segmentBytes() / 4);
      if (reused.isPresent()) {
        break;
      }
      if (isLive.test(cursor.record().source())) {
        writer.add(cursor.record());
      }
      budget -= cursor.record().length();
      cursor.next();
    }
    List<Segment> added = Stream.concat(writer.finish().stream(), reused.stream()).toList();
    output.splice(output.segments().size(), output.segments().size(), added);
    for (int i = 0; i < inputs.size(); i++) {
      inputs.get(i).splice(0, cursor.passedSegments(i), List.of());
    }
    position = cursor.record().copy();
    return !cursor.isValid();
  }
}
