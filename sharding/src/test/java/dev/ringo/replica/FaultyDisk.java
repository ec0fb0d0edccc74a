package dev.ringo.replica;

import dev.ringo.format.file.FileAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** A disk with faults. An unreadable byte can be read again after it was overwritten. */
public final class FaultyDisk extends FileAccess {

  private final Set<Long> unreadable = ConcurrentHashMap.newKeySet();
  private final Set<Path> forced = ConcurrentHashMap.newKeySet();
  private volatile boolean opensNothing;
  private volatile boolean forcesNothing;
  private volatile boolean linksNothing;
  private final AtomicLong usable = new AtomicLong(Long.MAX_VALUE);
  private volatile int writers = 1;

  /** Runs at the start of each sync of a file or a directory. */
  public volatile Runnable beforeSync = () -> {};

  public final AtomicLong opens = new AtomicLong();
  public final AtomicLong closes = new AtomicLong();
  public final AtomicLong reads = new AtomicLong();
  public final AtomicLong writes = new AtomicLong();
  public final AtomicLong fileSyncs = new AtomicLong();
  public final AtomicBoolean failsNextFileSync = new AtomicBoolean();

  /** Makes all reads fail that include this byte of a file. */
  public void refuseToRead(long offset) {
    unreadable.add(offset);
  }

  public boolean isUnreadable(long offset) {
    return unreadable.contains(offset);
  }

  public void refuseToOpen(boolean refuse) {
    opensNothing = refuse;
  }

  public void leave(long bytes) {
    usable.set(bytes);
  }

  /** Sets how many writers there are: each write takes the space of as many. */
  public void shareWith(int all) {
    writers = all;
  }

  @Override
  public long usableBytes(Path directory) {
    return usable.get();
  }

  /** Sets whether the sync of directories fails from now on. */
  public void refuseToForce(boolean refuse) {
    forcesNothing = refuse;
  }

  public void refuseToLink() {
    linksNothing = true;
  }

  public Set<Path> forced() {
    return forced;
  }

  @Override
  public boolean link(Path file, Path existing) {
    return !linksNothing && super.link(file, existing);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    beforeSync.run();
    if (forcesNothing) {
      throw new IOException("Input/output error");
    }
    super.forceDirectory(directory);
    forced.add(directory);
  }

  @Override
  public FileChannel open(Path file, OpenOption... options) throws IOException {
    if (opensNothing) {
      throw new FileSystemException(file.toString(), null, "Too many open files");
    }
    return new Channel(FileChannel.open(file, options));
  }

  private final class Channel extends FileChannel {
    private final FileChannel file;

    Channel(FileChannel file) {
      this.file = file;
      opens.incrementAndGet();
    }

    @Override
    public int read(ByteBuffer bytes, long position) throws IOException {
      for (long offset : unreadable) {
        if (offset >= position && offset < position + bytes.remaining()) {
          throw new IOException("Input/output error");
        }
      }
      reads.incrementAndGet();
      return file.read(bytes, position);
    }

    @Override
    public int write(ByteBuffer bytes, long position) throws IOException {
      int written = file.write(bytes, position);
      unreadable.removeIf(offset -> offset >= position && offset < position + written);
      usable.addAndGet(-(long) written * writers);
      writes.incrementAndGet();
      return written;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
      file.truncate(size);
      return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
      beforeSync.run();
      if (failsNextFileSync.getAndSet(false)) {
        throw new IOException("Input/output error");
      }
      file.force(metaData);
      fileSyncs.incrementAndGet();
    }

    @Override
    protected void implCloseChannel() throws IOException {
      file.close();
      closes.incrementAndGet();
    }

    @Override
    public int read(ByteBuffer bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] bytes, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] bytes, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long position() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel position(long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }
  }
}
