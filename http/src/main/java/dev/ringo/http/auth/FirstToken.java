package dev.ringo.http.auth;

import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The bootstrap admin token of a cluster that has no tokens. Each node that finds no token offers
 * one under the same name, and the table accepts one offer. An offer is persisted first and reused
 * until its outcome is known, so that a crash cannot lose the secret.
 */
final class FirstToken {

  static final String NAME = "admin";

  /** The file with the offered secret, until it is known whether the table accepted the offer. */
  private final Optional<Path> offer;

  private final CompletableFuture<String> created = new CompletableFuture<>();
  private Optional<String> offered;

  /**
   * Creates the first token of a node.
   *
   * @param directory for the file {@code admin-token} with the secret
   */
  FirstToken(Optional<Path> directory) {
    this.offer = directory.map(path -> path.resolve("admin-token.offered"));
    this.offered = offer.filter(Files::exists).flatMap(FirstToken::read);
  }

  /** Completes with the secret if the table accepted this node's offer. */
  CompletableFuture<String> created() {
    return created;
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
  synchronized void onFound(TokenHolder admin) {
    if (offered.isPresent()) {
      boolean isAccepted = admin.matches(Secret.hash(offered.get()));
      offer.ifPresent(path -> settle(path, isAccepted));
      if (isAccepted) {
        created.complete(offered.get());
      }
      offered = Optional.empty();
    }
  }

  /** Reads the offer of an earlier process. Ignores an incomplete file. */
  private static Optional<String> read(Path path) {
    try {
      String line = Files.readString(path, StandardCharsets.ISO_8859_1);
      return line.startsWith(NAME) && line.endsWith("\n")
          ? Optional.of(line.strip())
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(Path path, String secret) {
    try {
      Disk.replaceSecret(path, secret + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Moves the secret to its final file, or deletes it if the table accepted another offer. */
  private static void settle(Path path, boolean isAccepted) {
    try {
      if (isAccepted) {
        Files.move(path, path.resolveSibling("admin-token"), StandardCopyOption.REPLACE_EXISTING);
      } else {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
