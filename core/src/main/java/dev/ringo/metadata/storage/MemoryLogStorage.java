package dev.ringo.metadata.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The storage of a member without a disk. */
public final class MemoryLogStorage implements LogStorage {

  private Supplier<List<byte[]>> replacement = List::of;
  private final List<byte[]> frames = new ArrayList<>();

  @Override
  public List<byte[]> read() {
    return Stream.concat(replacement.get().stream(), frames.stream()).toList();
  }

  @Override
  public void append(byte[] frame) {
    frames.add(frame);
  }

  @Override
  public void replace(List<byte[]> all) {
    replaceLazily(() -> all);
  }

  @Override
  public void replaceLazily(Supplier<List<byte[]>> all) {
    replacement = all;
    frames.clear();
  }
}
