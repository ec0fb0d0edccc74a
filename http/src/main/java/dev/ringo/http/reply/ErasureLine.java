package dev.ringo.http.reply;

import java.util.List;
import java.util.Optional;

/**
 * An erasure in the list at {@code /mon/erasures}. Only the reply to the erasure itself has {@code
 * values}, {@code valuesExact} and {@code backupsNeedSync}.
 */
public record ErasureLine(
    Optional<Long> values,
    Optional<Boolean> valuesExact,
    String id,
    String domain,
    String path,
    String time,
    String upTo,
    List<String> done,
    List<String> working,
    List<String> unreachable,
    Optional<String> version,
    Optional<Boolean> backupsNeedSync) {}
