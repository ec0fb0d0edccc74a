package dev.ringo.journal;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;

/** The settings of {@code ringo.journal}, which {@code reference.conf} explains. */
record JournalSettings(
    Path directory, Fsync fsync, Duration fsyncInterval, long commitLogBytes, int openFiles) {

  enum Fsync {
    ALWAYS,
    INTERVAL,
    NEVER
  }

  /** Smallest allowed {@code commit-log-size}, in bytes. */
  static final long MIN_COMMIT_LOG = 1024 * 1024;

  static JournalSettings from(Config journal) {
    ConfigSection section = new ConfigSection(journal, "ringo.journal");
    String directory = journal.getString("directory");
    section.require(!directory.isBlank(), "directory", "the directory of the journal");
    long commitLog = journal.getBytes("commit-log-size");
    section.require(commitLog >= MIN_COMMIT_LOG, "commit-log-size", "1 MiB or more");
    String fsync = journal.getString("fsync");
    boolean isKnown = Set.of("always", "interval", "never").contains(fsync);
    section.require(isKnown, "fsync", "always, interval or never");
    return new JournalSettings(
        Path.of(directory),
        Fsync.valueOf(fsync.toUpperCase(Locale.ROOT)),
        section.positive("fsync-interval"),
        commitLog,
        section.atLeastOne("open-files"));
  }
}
