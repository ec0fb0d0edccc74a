package dev.ringo.testkit.damage;

import dev.ringo.testkit.harness.SystemCommand;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Something that a careless operator or program does to one replica, while its node runs. */
record Harm(Action action, Part part, Target target) {

  /** Not the user of the nodes. */
  private static final String STRANGER = "54321:54321";

  enum Action {
    REMOVE,
    TRUNCATE,
    CHOWN
  }

  /** The replica's directory, or one of its files. Coded chunks use 3+2. */
  enum Part {
    DIRECTORY("r(domain|table)-\\w+"),
    DATA("data"),
    HEADS("heads"),
    INDEX("index"),
    SNAPSHOT("snapshot-[-\\d]+"),
    BLOB("value-[-\\w]+"),
    DATA_FRAGMENT("value-[-\\w]+\\.3\\+2\\.[012]"),
    PARITY_FRAGMENT("value-[-\\w]+\\.3\\+2\\.[34]");

    private final String pattern;

    Part(String pattern) {
      this.pattern = pattern;
    }

    boolean matches(Path file) {
      return file.getFileName().toString().matches(pattern);
    }
  }

  enum Target {
    OPEN_CHUNK("DATA HEADS BLOB"),
    CLOSED_CHUNK("DATA HEADS INDEX SNAPSHOT BLOB"),
    CODED_CHUNK("DATA HEADS INDEX SNAPSHOT DATA_FRAGMENT PARITY_FRAGMENT"),
    TABLE("DATA SNAPSHOT");

    private final String files;

    Target(String files) {
      this.files = files;
    }

    Stream<Part> parts() {
      return Stream.of(("DIRECTORY " + files).split(" ")).map(Part::valueOf);
    }
  }

  /** Returns the harms of an action to all parts of a target. */
  static List<Harm> all(Action action, Target target) {
    return target
        .parts()
        .filter(part -> action != Action.TRUNCATE || part != Part.DIRECTORY)
        .map(part -> new Harm(action, part, target))
        .toList();
  }

  void applyTo(Path path) throws IOException {
    switch (action) {
      case REMOVE -> SystemCommand.run(List.of("rm", "-r", path.toString()), "");
      case CHOWN -> {
        // As with the umask of the package, other users may not even read.
        SystemCommand.run(List.of("chmod", "-R", "o=", path.toString()), "");
        SystemCommand.run(List.of("chown", "-R", STRANGER, path.toString()), "");
      }
      case TRUNCATE -> {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
          file.truncate(Files.size(path) / 2);
        }
      }
    }
  }

  @Override
  public String toString() {
    return (action + " " + part + " of " + target).toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
