package dev.ringo.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FirstTokenTest {

  @Test
  void anOfferOutlivesItsProcess(@TempDir Path directory) throws IOException {
    // An existing directory may have an empty file.
    Files.createFile(directory.resolve("admin-token.offered"));
    String secret = new FirstToken(Optional.of(directory)).offer();
    assertThat(secret).startsWith("admin.");

    FirstToken restarted = new FirstToken(Optional.of(directory));
    restarted.settle(Optional.of(new Token(Tokens.hash(secret), Token.Rights.ALL, 0, 0, 0, 0)));
    Path file = directory.resolve("admin-token");
    assertThat(file).hasContent(secret);
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(restarted.created()).isCompletedWithValue(secret);
  }
}
