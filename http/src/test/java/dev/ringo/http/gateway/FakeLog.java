package dev.ringo.http.gateway;

import dev.ringo.model.Failure;
import dev.ringo.model.KeysResult;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.replica.read.KeyPage;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The entries of a domain of {@link FakeRingo}, in the order of the puts. */
record FakeLog(List<ScanResult.Entry> entries) {

  ScanResult scan(Scan scan, int max) {
    int end = scan.end().map(position -> (int) position.index() - 1).orElse(entries.size());
    int from = (int) scan.from().index() - 1;
    if (from > end) {
      return new ScanResult.ScanFailed(new Failure(Failure.Reason.INVALID, "past the end"));
    }
    int to = Math.min(end, from + max);
    ScanCursor next = new ScanCursor(0, to + 1);
    return new ScanResult.Page(
        entries.subList(from, to),
        Scan.of(next),
        to == end
            ? Optional.empty()
            : Optional.of(new Scan(next, Optional.of(new ScanCursor(0, end + 1)))));
  }

  KeysResult keys(byte[] prefix, byte[] after, int max) {
    NavigableSet<byte[]> all = new TreeSet<>(Arrays::compareUnsigned);
    entries.stream()
        .map(ScanResult.Entry::key)
        .filter(key -> Arrays.mismatch(prefix, key) < 0 || startsWith(key, prefix))
        .forEach(all::add);
    List<byte[]> left = List.copyOf(all.tailSet(after, false));
    return new KeysResult.Keys(
        new KeyPage(left.subList(0, Math.min(max, left.size())), left.size() > max));
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return Arrays.mismatch(prefix, key) == prefix.length;
  }
}
