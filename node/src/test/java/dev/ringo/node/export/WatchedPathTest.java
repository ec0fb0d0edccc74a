package dev.ringo.node.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads {@code a/b/x} as a Java without {@code SecureDirectoryStream} has to. */
final class WatchedPathTest {
  @TempDir private Path root;
  @TempDir private Path outside;
  private Path file;

  @BeforeEach
  void createFiles() throws IOException {
    file = Files.writeString(Files.createDirectories(root.resolve("a/b")).resolve("x"), "inside");
    Files.writeString(Files.createDirectories(outside.resolve("a/b")).resolve("x"), "outside");
  }

  private String read(WatchedPath.Opener opener) throws IOException {
    try (InputStream in = Channels.newInputStream(new WatchedPath(root, file).open(opener))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private void replaceByLink(String name) throws IOException {
    Files.move(root.resolve(name), root.resolve(name + ".away"));
    Files.createSymbolicLink(root.resolve(name), outside.resolve(name));
  }

  private SeekableByteChannel openThroughBriefLink(String name) throws IOException {
    Path parent = root.resolve(name).getParent();
    FileTime modified = Files.getLastModifiedTime(parent);
    replaceByLink(name);
    SeekableByteChannel channel = Files.newByteChannel(file);
    Files.delete(root.resolve(name));
    Files.move(root.resolve(name + ".away"), root.resolve(name));
    Files.setLastModifiedTime(parent, modified);
    return channel;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a/b"})
  void aLinkOnTheWayIsRefused(String name) throws IOException {
    replaceByLink(name);
    assertThatThrownBy(() -> read(() -> Files.newByteChannel(file)))
        .hasMessageContaining("changed while it was read");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a/b"})
  void aLinkThatIsGoneAgainIsNoticed(String name) throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    WatchedPath.Opener once =
        () ->
            attempts.getAndIncrement() == 0
                ? openThroughBriefLink(name)
                : Files.newByteChannel(file);
    assertThat(read(once)).isEqualTo("inside");
    assertThatThrownBy(() -> read(() -> openThroughBriefLink(name)))
        .hasMessageContaining("keep changing");
  }

  @Test
  void newFilesBesideTheFileDoNotMatter() throws IOException {
    WatchedPath.Opener busy =
        () -> {
          Files.createTempFile(file.getParent(), "new", "");
          return Files.newByteChannel(file);
        };
    assertThat(read(busy)).isEqualTo("inside");
  }
}
