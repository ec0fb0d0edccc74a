package dev.ringo.maintenance.compaction;

import dev.ringo.format.file.CheckedFile;
import dev.ringo.format.file.Disk;
import dev.ringo.model.ScanCursor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's estimates of the garbage in its replicas of one bucket, in bytes, and the position up to
 * which they account for the log. They only tell where to look, so losing them costs only time. Not
 * thread-safe.
 */
final class GarbageLedger {
  /** The file stores an estimate as one number: its state's ordinal times this, plus its bytes. */
  private static final long STATE_UNIT = Long.MAX_VALUE / 4;

  /** How far an estimate can be trusted. The ordinals are stored. */
  enum State {
    /** The bytes account for all garbage. */
    COUNTED,
    /** There may be more garbage, so the replica has to be searched. */
    UNKNOWN,
    /** Another replica is being compacted, so this one is compacted for any amount of garbage. */
    REQUESTED
  }

  record Estimate(long bytes, State state) {
    static final Estimate NONE = new Estimate(0, State.COUNTED);
    static final Estimate UNKNOWN = new Estimate(0, State.UNKNOWN);
  }

  private static final Logger LOG = LoggerFactory.getLogger(GarbageLedger.class);

  private final Optional<Path> file;
  private final Map<Long, Estimate> garbage = new HashMap<>();

  /** The chunks whose estimates have changed since they were last polled. */
  private final NavigableSet<Long> changed = new TreeSet<>();

  private ScanCursor cursor;
  private boolean isSaved = true;

  /** Loads a ledger, or starts an empty one at a position. */
  GarbageLedger(Optional<Path> file, ScanCursor start) {
    this.file = file;
    this.cursor = start;
    file.filter(Files::exists).ifPresent(this::load);
  }

  private void load(Path path) {
    try {
      List<String> lines = CheckedFile.read(path).lines().toList();
      for (String line : lines.subList(1, lines.size())) {
        String[] fields = line.split(" ", -1);
        long stored = Long.parseLong(fields[1]);
        State state = State.values()[(int) (stored / STATE_UNIT)];
        set(Long.parseLong(fields[0]), new Estimate(stored % STATE_UNIT, state));
      }
      cursor = ScanCursor.parse(lines.get(0)).orElseThrow();
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} cannot be read and will be rebuilt: {}", path, e.toString());
      garbage.clear();
    }
  }

  boolean needsSaving() {
    return !isSaved && file.isPresent();
  }

  /** Writes the file if it is out of date. */
  @SuppressWarnings("EnumOrdinal") // A test fixes the order.
  void save() throws IOException {
    if (needsSaving()) {
      StringBuilder text = new StringBuilder(cursor.toString());
      garbage.forEach(
          (chunk, it) ->
              text.append("\n" + chunk + " " + (it.state().ordinal() * STATE_UNIT + it.bytes())));
      Disk.ensureDirectory(file.orElseThrow().getParent());
      CheckedFile.replace(file.orElseThrow(), text.toString());
      isSaved = true;
    }
  }

  ScanCursor cursor() {
    return cursor;
  }

  void moveTo(ScanCursor position) {
    isSaved &= position.equals(cursor);
    cursor = position;
  }

  Estimate of(long chunk) {
    return garbage.getOrDefault(chunk, Estimate.NONE);
  }

  void set(long chunk, Estimate estimate) {
    garbage.put(chunk, estimate);
    changed.add(chunk);
    isSaved = false;
  }

  void add(long chunk, long bytes) {
    set(chunk, new Estimate(of(chunk).bytes() + bytes, of(chunk).state()));
  }

  /** Has a replica compacted for any amount of garbage. */
  void request(long chunk) {
    set(chunk, new Estimate(of(chunk).bytes(), State.REQUESTED));
  }

  /** Records that a replica has appeared or changed. A new one may have earlier garbage. */
  void track(long chunk) {
    if (!garbage.containsKey(chunk)) {
      set(chunk, new ScanCursor(chunk, 1).compareTo(cursor) < 0 ? Estimate.UNKNOWN : Estimate.NONE);
    }
    changed.add(chunk);
  }

  void forget(long chunk) {
    isSaved &= garbage.remove(chunk) == null;
  }

  /** Has all replicas examined, because the log before a position cannot be followed. */
  void resetTo(ScanCursor position) {
    List.copyOf(garbage.keySet())
        .forEach(chunk -> set(chunk, chunk < position.chunk() ? Estimate.UNKNOWN : Estimate.NONE));
    moveTo(position);
  }

  void markAllChanged() {
    changed.addAll(garbage.keySet());
  }

  boolean hasChanged() {
    return !changed.isEmpty();
  }

  /** Removes and returns the oldest changed chunk, which must exist. */
  long pollChanged() {
    return changed.pollFirst();
  }
}
