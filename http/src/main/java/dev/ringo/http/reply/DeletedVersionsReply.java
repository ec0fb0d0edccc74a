package dev.ringo.http.reply;

import dev.ringo.objects.ObjectVersion;
import java.util.List;

/**
 * The deleted and overwritten content of a key that is still on the disks, oldest first.
 *
 * @param more whether a listing shows others once these are erased
 */
public record DeletedVersionsReply(List<Version> versions, boolean more) {

  /**
   * A version that no longer exists.
   *
   * @param id of its entry, by which it is erased
   * @param time of its put, in seconds since 1970
   * @param size in bytes
   */
  public record Version(String id, long time, long size) {}

  /** Returns the reply with at most {@code max} of some versions. */
  public static DeletedVersionsReply of(List<ObjectVersion> ended, int max) {
    return new DeletedVersionsReply(
        ended.stream()
            .limit(max)
            .map(
                it ->
                    new Version(
                        it.entry().id().toString(), it.stored().getEpochSecond(), it.size()))
            .toList(),
        ended.size() > max);
  }
}
