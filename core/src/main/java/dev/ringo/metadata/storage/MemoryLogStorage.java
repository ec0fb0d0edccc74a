package dev.ringo.metadata.storage;

import java.util.ArrayList;
import java.util.List;

/** The storage of a member without a disk. */
public final class MemoryLogStorage implements LogStorage {

  private List<byte[]> frames = new ArrayList<>();

  @Override
  public List<byte[]> read() {
    return List.copyOf(frames);
  }

  @Override
  public void append(byte[] frame) {
    frames.add(frame);
  }

  @Override
  public void replace(List<byte[]> all) {
    frames = new ArrayList<>(all);
  }
}
