package dev.ringo.objects.search;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The first matches of a {@link KeySearch}, in its order and without gaps. There may be none
 * although more follow.
 *
 * @param next the position at which the search continues; 0 if it is complete
 */
public record Matches(List<Match> list, long next) {

  public static final Matches NONE = new Matches(List.of(), 0);

  /** The encoded size without the matches. */
  static final int OVERHEAD = Long.BYTES + Integer.BYTES;

  /** Adds the matches from other chunks. The result ends where the first truncated one ends. */
  public Matches merge(Matches other, KeySearch search) {
    KeySearch.Order order = search.order();
    long end =
        next == 0 || (other.next != 0 && order.compare(other.next, next) < 0) ? other.next : next;
    List<Match> all = new ArrayList<>(list);
    all.addAll(other.list);
    all.removeIf(match -> end != 0 && order.compare(match.position(), end) >= 0);
    all.sort((one, another) -> order.compare(one.position(), another.position()));
    return new Matches(all, end).limit(search.max());
  }

  Matches limit(int max) {
    return list.size() <= max ? this : new Matches(list.subList(0, max), list.get(max).position());
  }

  /** Keeps the matches in the chunks with some numbers. */
  public Matches inChunks(LongPredicate isAccepted) {
    List<Match> accepted = new ArrayList<>(list);
    accepted.removeIf(match -> !isAccepted.test(match.chunk()));
    return new Matches(accepted, next);
  }

  /** Encodes the results of several searches as one frame, so that a CRC covers them. */
  public static byte[] toFrame(List<Matches> results) {
    ByteBuffer out = ByteBuffer.allocate(results.stream().mapToInt(Matches::maxBytes).sum());
    for (Matches result : results) {
      out.putLong(result.next).putInt(result.list.size());
      for (Match match : result.list) {
        match.summary().writeTo(out.putLong(match.position()));
        out.putInt(match.frames().length).put(match.frames());
      }
    }
    return Frame.encode(new EntryId(0), 0, new byte[0], Arrays.copyOf(out.array(), out.position()));
  }

  private int maxBytes() {
    int bytes = OVERHEAD;
    for (Match match : list) {
      bytes += Match.OVERHEAD + match.frames().length;
    }
    return bytes;
  }

  /** The inverse of {@link #toFrame}. Fails if the frame was corrupted in transit. */
  public static List<Matches> fromFrame(byte[] frame) {
    List<Matches> results = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(Frame.at(frame, 0).value()); in.hasRemaining(); ) {
      long next = in.getLong();
      List<Match> list = new ArrayList<>();
      for (int left = in.getInt(); left > 0; left--) {
        Match match = new Match(in.getLong(), EntrySummary.read(in), new byte[in.getInt()]);
        in.get(match.frames());
        list.add(match);
      }
      results.add(new Matches(list, next));
    }
    return results;
  }
}
