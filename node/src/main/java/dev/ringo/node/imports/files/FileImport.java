package dev.ringo.node.imports.files;

import dev.ringo.format.Metadata;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.files.CommandLock;
import dev.ringo.node.files.StateFile;
import dev.ringo.node.imports.files.DuplicateCheck.Policy;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Domains;
import dev.ringo.node.remote.puts.Item;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The import of a file or of standard input. Decides from its state file whether it resumes or
 * starts over.
 *
 * @param omitsMetadata whether the user accepts that a table keeps no metadata
 * @param notices receives the rest of a sentence that begins with the name of the source
 */
public record FileImport(
    Cluster cluster,
    String domain,
    ImportSource.Opener opener,
    Policy onDuplicate,
    boolean omitsMetadata,
    Consumer<String> notices) {

  /** The numbers of items that this run has stored, and that all runs have. */
  public record Result(long imported, long total) {}

  /** How a file differs from what was imported: not at all, by more to do, or in what is stored. */
  private enum Change {
    NONE,
    MORE,
    EDITED
  }

  /**
   * Imports a file, or else standard input.
   *
   * @param source the path as the user has typed it
   * @param stateFile by default a file beside the source
   */
  public Result run(String source, Optional<Path> path, Optional<Path> stateFile)
      throws IOException {
    Optional<Path> state =
        stateFile.or(() -> path.map(p -> p.resolveSibling(p.getFileName() + ".ringo-import")));
    if (state.isEmpty()) {
      return run(path, new StateFile(state));
    }
    CommandLock lock = CommandLock.acquire(state.get(), "import of " + source);
    try (lock) {
      return run(path, new StateFile(state));
    }
  }

  private Result run(Optional<Path> path, StateFile state) {
    try (state) {
      return importFrom(path, state);
    } catch (IOException e) {
      throw CommandFailure.failed("the import was interrupted: " + CommandFailure.reason(e))
          .withHint(hint(state));
    } catch (CommandFailure e) {
      throw e.withHint(hint(state));
    }
  }

  private static String hint(StateFile state) {
    return state
        .existingPath()
        .map(file -> " (" + file + " records the progress; delete it to start over)")
        .orElse("");
  }

  private Result importFrom(Optional<Path> path, StateFile state) throws IOException {
    String name = path.map(Path::toString).orElse("-");
    Optional<SavedImport> saved = saved(state, name);
    Destination destination = Destination.of(domain, cluster);
    boolean wasSkipping = saved.filter(it -> it.state().skips()).isPresent();
    Policy policy = onDuplicate == Policy.FAIL && wasSkipping ? Policy.SKIP : onDuplicate;
    boolean isEdited = wasSkipping && saved.get().state().edited();
    saved = saved.filter(it -> !isGone(it, destination));
    Change change =
        saved.isPresent() && isRereadable(path) ? changeSince(saved.get(), path) : Change.MORE;
    if (change == Change.NONE && saved.get().state().creation().equals(destination.creation())) {
      return new Result(0, saved.get().storedItems());
    } else if (change == Change.EDITED) {
      // If only the last item differs, its line was probably being written when it was read.
      SavedImport shorter = saved.get().withoutLastItem(policy != Policy.STORE);
      boolean hasMore = !saved.get().steps().isEmpty();
      saved =
          hasMore || changeSince(shorter, path) == Change.EDITED
              ? Optional.empty()
              : Optional.of(shorter);
      // A table has one value per key, so what it lacks is beyond doubt.
      if (saved.isEmpty() && policy == Policy.FAIL && !destination.isTable()) {
        throw undecided("the file or the options have changed since the last import");
      }
      notices.accept("has changed since its last import; what that stored is not removed");
      policy = policy == Policy.FAIL ? Policy.SKIP : policy;
      isEdited = true;
      if (saved.isPresent()) {
        state.write(shorter.state());
      }
    }
    boolean mayReplace = destination.mayReplace();
    if (mayReplace && isRereadable(path)) {
      requireDistinctGuessedKeys(path);
    }
    try (DuplicateCheck duplicates = new DuplicateCheck(destination, policy);
        RepeatedKeys repeated = new RepeatedKeys(domain);
        ImportSource from = opener.open(path)) {
      if (saved.isEmpty()) {
        from.guessedKey().map(FileImport::guessNotice).ifPresent(notices);
      }
      if (state.isMissing()) {
        duplicates.onMissingState(path, opener);
      } else if (isEdited && isRereadable(path)) {
        duplicates.onEdit(path, opener);
      }
      from.observe(duplicates::count);
      if (mayReplace) {
        from.observe(item -> repeated.add(item, from));
      }
      if (destination.isTable() && !omitsMetadata) {
        from.observe(FileImport::requireNoMetadata);
      } else if (!destination.isTable()) {
        from.observe(FileImport::requireNoDeadline);
      }
      if (saved.isPresent() && !from.resume(saved.get().state().position())) {
        throw Importer.otherInput(saved.get().state().position().last());
      }
      Result result = run(new Importer(destination, name, from, state, duplicates, saved), state);
      repeated.summary().ifPresent(notices);
      return result;
    }
  }

  /** A first row of data can look like names, so only the user can tell that it is missing. */
  private static String guessNotice(String key) {
    return "has no column 'key': its first row is taken for the names of the columns, and is not stored. --key-column '%s' confirms that"
        .formatted(key);
  }

  /** A pipe can be read only once. */
  private static boolean isRereadable(Optional<Path> path) {
    return path.filter(Files::isRegularFile).isPresent();
  }

  /** Whether the destination has lost the earlier import. Fails if only the user can tell. */
  private boolean isGone(SavedImport saved, Destination destination) {
    String creation = saved.state().creation();
    boolean isRecreated = Domains.isRecreated(creation, destination.creation());
    // The values of the same domain may have expired. The keys of the same table may have been
    // deleted, but a table of another cluster can look the same.
    boolean isTable = destination.isTable();
    boolean mayBeRecreated = isTable ? isRecreated : !destination.creation().equals(creation);
    boolean isEmpty = (isTable || mayBeRecreated) && destination.isEmpty();
    if (saved.storedItems() == 0) {
      return isRecreated;
    } else if (isEmpty && mayBeRecreated) {
      notices.accept("is no longer in " + domain + ", which is empty: importing everything again");
    } else if ((isEmpty || isRecreated) && onDuplicate == Policy.FAIL) {
      throw undecided(
          domain + (isEmpty ? " has become empty" : " was recreated") + " since the last import");
    }
    return isEmpty || isRecreated;
  }

  private Change changeSince(SavedImport saved, Optional<Path> path) throws IOException {
    try (ImportSource source = opener.open(path)) {
      if (!saved.matches(source)) {
        return Change.EDITED;
      }
      return saved.steps().isEmpty() && !saved.state().skips() && source.isAtEnd()
          ? Change.NONE
          : Change.MORE;
    }
  }

  private CommandFailure undecided(String reason) {
    return CommandFailure.failed(
        "%s: add --duplicates skip to store only what %s lacks, or --duplicates store to store everything again"
            .formatted(reason, domain));
  }

  /** Refuses a repeated key before anything is stored. In a pipe, it is refused when it comes. */
  private void requireDistinctGuessedKeys(Optional<Path> path) throws IOException {
    try (ImportSource source = opener.open(path);
        RepeatedKeys keys = new RepeatedKeys(domain)) {
      if (source.guessedKey().isPresent()) {
        for (Optional<Item> item = source.readValid();
            item.isPresent();
            item = source.readValid()) {
          keys.add(item.get(), source);
        }
      }
    }
  }

  private static void requireNoMetadata(Item item) {
    if (!item.metadata().equals(Metadata.NONE)) {
      throw CommandFailure.failed(
          item.name() + " has metadata or a time, which a table does not keep: add --no-metadata");
    }
  }

  private static void requireNoDeadline(Item item) {
    if (item.deadline().isPresent()) {
      throw CommandFailure.failed(
          item.name() + " has a deadline, which only a table keeps: add --no-deadlines");
    }
  }

  private Result run(Importer importer, StateFile state) throws IOException {
    try {
      importer.run();
    } catch (CommandFailure e) {
      if (importer.leavesAnEmptyState() && !e.isTemporary()) {
        state.delete();
      }
      throw e;
    }
    return new Result(importer.imported(), importer.total());
  }

  /** Reads the state file. Returns empty if the import has stored nothing. */
  private Optional<SavedImport> saved(StateFile state, String name) throws IOException {
    Optional<SavedImport> saved = SavedImport.in(state);
    if (saved.isEmpty()) {
      return saved;
    }
    SavedImport.State first = saved.get().state();
    if (domain.equals(first.domain()) && name.equals(first.source())) {
      return saved;
    }
    if (saved.get().storedItems() == 0) {
      return Optional.empty();
    }
    throw CommandFailure.failed(
        "the state belongs to the import of %s into %s: choose another --state"
            .formatted(first.source(), first.domain()));
  }
}
