package dev.ringo.request;

/** A read of one key, sent in a batch with others. */
public final class KeyRead<T> extends PendingRequest<T> {

  private static final int OVERHEAD = 16;

  private final byte[] key;

  public KeyRead(byte[] key, long deadlineNanos) {
    super(deadlineNanos, key.length + OVERHEAD);
    this.key = key;
  }

  public byte[] key() {
    return key;
  }
}
