package dev.ringo.http.auth;

import dev.ringo.format.file.Disk;
import dev.ringo.metadata.image.Token;
import dev.ringo.metadata.image.TokensImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The first admin token of a cluster. Each node that turns tokens on offers one, and the metadata
 * log accepts one offer. An offer is persisted first and reused until its outcome is known, so that
 * a crash cannot lose the secret.
 */
final class FirstToken {

  /** The file with the offered secret, until it is known whether the log accepted the offer. */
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

  /** Completes with the secret if the log accepted this node's offer. */
  CompletableFuture<String> created() {
    return created;
  }

  synchronized String offer() {
    if (offered.isEmpty()) {
      String secret = Secret.of(TokensImage.FIRST_NAME);
      offer.ifPresent(path -> write(path, secret));
      offered = Optional.of(secret);
    }
    return offered.get();
  }

  /** Compares the token in the log with the offer of this node. */
  synchronized void settle(Optional<Token> admin) {
    if (offered.isPresent()) {
      boolean isAccepted = admin.map(Token::hash).equals(offered.map(Tokens::hash));
      offer.ifPresent(path -> keepOrDelete(path, isAccepted));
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
      return line.startsWith(TokensImage.FIRST_NAME) && line.endsWith("\n")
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

  /** Moves the secret to its final file, or deletes it if the log accepted another offer. */
  private static void keepOrDelete(Path path, boolean isAccepted) {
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
