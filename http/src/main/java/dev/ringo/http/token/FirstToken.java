package dev.ringo.http.token;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The administrator's token that a cluster without tokens creates. Each node that finds no token
 * offers one of the same name, and the table takes one of the offers. An offer is written to a file
 * first and stays the same until its outcome is known, so that no crash loses the secret.
 */
final class FirstToken {

  static final String NAME = "admin";

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /** The file with the offered secret, until it is known whether the table took the offer. */
  private final Optional<Path> offer;

  private final CompletableFuture<String> made = new CompletableFuture<>();
  private Optional<String> offered = Optional.empty();

  /**
   * Creates the first token of a node.
   *
   * @param directory for the file {@code admin-token} with the secret
   */
  FirstToken(Optional<Path> directory) {
    this.offer = directory.map(path -> path.resolve("admin-token.offered"));
  }

  /** Completes with the secret if the table took this node's offer. */
  CompletableFuture<String> made() {
    return made;
  }

  synchronized String offer() {
    if (offered.isEmpty()) {
      String secret = Secret.of(NAME);
      offer.ifPresent(path -> write(path, secret));
      offered = Optional.of(secret);
    }
    return offered.get();
  }

  /** Compares the token in the table with the offer of this node. */
  synchronized void found(TokenHolder admin) {
    if (offered.isPresent()) {
      boolean isTaken = admin.has(Secret.hash(offered.get()));
      offer.ifPresent(path -> settle(path, isTaken));
      if (isTaken) {
        made.complete(offered.get());
      }
      offered = Optional.empty();
    }
  }

  private static void write(Path path, String secret) {
    try {
      Files.deleteIfExists(path);
      Files.createFile(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
      Files.writeString(path, secret + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Moves the secret to its final file, or deletes it if the table took another offer. */
  private static void settle(Path path, boolean isTaken) {
    try {
      if (isTaken) {
        Files.move(path, path.resolveSibling("admin-token"), StandardCopyOption.REPLACE_EXISTING);
      } else {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
