package dev.ringo.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenFilesTest {

  private static final Path OPEN_FILES = Path.of("/proc/self/fd");

  private final List<String> released = new ArrayList<>();

  private final class Named implements OpenFiles.Reopenable {
    private final String name;
    private boolean used = true;

    Named(String name) {
      this.name = name;
    }

    @Override
    public boolean wasUsed() {
      boolean was = used;
      used = false;
      return was;
    }

    @Override
    public void release() {
      released.add(name);
    }
  }

  @Test
  void filesNotUsedRecentlyAreReleased() {
    OpenFiles files = new OpenFiles(3);
    List<Named> named = Stream.of("a", "b", "c", "d", "e").map(Named::new).toList();
    named.subList(0, 3).forEach(files::register);
    assertThat(released).isEmpty();

    files.register(named.get(3));
    assertThat(released).containsExactly("a");
    named.get(1).used = true;
    files.register(named.get(4));
    assertThat(released).containsExactly("a", "c");
  }

  @Test
  void filesAreReadThoughOnlySomeStayOpen(@TempDir Path directory) throws IOException {
    OpenFiles openFiles = new OpenFiles(4);
    List<EntryFile> files = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      Path file = directory.resolve("data-" + i);
      Files.writeString(file, "entry " + i);
      files.add(new EntryFile(file, openFiles));
    }

    List<Integer> wrong =
        IntStream.range(0, 20_000)
            .parallel()
            .map(i -> i * 31 % files.size())
            .filter(
                i ->
                    !new String(files.get(i).read(0, 100), StandardCharsets.UTF_8)
                        .equals("entry " + i))
            .boxed()
            .toList();
    assertThat(wrong).isEmpty();

    Assumptions.assumeTrue(Files.isDirectory(OPEN_FILES));
    assertThat(openIn(directory)).isBetween(1L, 4L);
    files.forEach(EntryFile::close);
    assertThat(openIn(directory)).isZero();
  }

  private static long openIn(Path directory) throws IOException {
    try (Stream<Path> open = Files.list(OPEN_FILES)) {
      return open.filter(link -> target(link).startsWith(directory)).count();
    }
  }

  private static Path target(Path link) {
    try {
      return Files.readSymbolicLink(link);
    } catch (IOException e) {
      return link;
    }
  }
}
