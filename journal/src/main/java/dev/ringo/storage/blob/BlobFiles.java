package dev.ringo.storage.blob;

import dev.ringo.format.BlobLayout;
import dev.ringo.format.BlobRef;
import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.coding.Fragment;
import dev.ringo.format.coding.Slot;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import dev.ringo.format.file.InodeReserve;
import dev.ringo.format.file.SpaceUse;
import dev.ringo.format.file.StoredBlob;
import dev.ringo.journal.FileJournal;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The files of a node's large values. A file gets its final name when it is complete and verified.
 * Its name and its content are then synced at the same time, so after a crash the name proves
 * nothing: a new entry may refer only to a file that this process has synced. Thread-safe.
 *
 * <p>The file of a {@linkplain #tryLinkCopy copy} may be a hard link to that of its source, so
 * nothing writes into a whole blob's file that has another name.
 *
 * <pre>
 *   NODE/incoming/value-...                 received by this node's gateway, for replicas to pull
 *   NODE/incoming/value-....part            an upload in progress, through any gateway
 *   NODE/rdomain-CHUNKID/value-...          belongs to the node's replica of the chunk
 *   NODE/rdomain-CHUNKID/value-....4+2.0    the replica's fragment, in a coded chunk
 *   NODE/rdomain-CHUNKID/value-....part     either of them, while it is incomplete
 * </pre>
 */
public final class BlobFiles {

  static final String INCOMING = "incoming";
  static final String PART = ".part";

  /**
   * The file that lists a replica's erased blobs. A check that began before must not repair them.
   */
  private static final String ERASED = "erased-values";

  private static final int MAX_SYNCED = 16_000;
  private static final int MAX_UNCLAIMED = 1_000;

  /** Gives a file its final name. If this fails or returns false, the name does not exist. */
  public interface Naming {
    boolean run() throws IOException;
  }

  private final Path root;
  private final FileAccess access;
  private final long reservedBytes;
  private final Function<ChunkId, Optional<Slot>> slots;
  private final InodeReserve inodes;
  private final UncheckedBlobs unchecked;
  private final StagedBlobs staged;
  private final DirectorySyncs directorySyncs;

  /** The spooled blobs of the puts in flight, by name. */
  private final Map<String, OpenSpool> openSpools = new ConcurrentHashMap<>();

  /** The files that this process has synced, least recently used first; guarded by this. */
  private final Set<Path> synced = new LinkedHashSet<>();

  /** The files of recent puts that no entry has asked for, oldest first; guarded by this. */
  private final Set<Path> unclaimed = new LinkedHashSet<>();

  /** Guarded by this. Whatever renews the time of a blob's file also removes the blob here. */
  private final SuspectedOrphans suspects = new SuspectedOrphans();

  /** The entry of a put whose outcome is unknown. */
  private record UncertainPut(DomainName domain, Frame entry) {}

  private final Map<SpooledBlob, UncertainPut> retainedSpools = new ConcurrentHashMap<>();

  /** Directories in which an entry was erased whose blob is not known. */
  private final Set<Path> toClean = ConcurrentHashMap.newKeySet();

  private volatile Consumer<ChunkId> repairFailureListener = chunk -> {};

  public BlobFiles(Path root) {
    this(root, new FileAccess(), 0);
  }

  /** Creates the files of a node whose disk has a reserve: see {@link SpaceUse}. */
  public BlobFiles(Path root, FileAccess access, long reservedBytes) {
    this(root, access, reservedBytes, chunk -> Optional.empty());
  }

  /**
   * Creates the files of a node that may have replicas of coded chunks.
   *
   * @param slots returns the slot of the node's replica; empty if that stores whole blobs
   */
  public BlobFiles(
      Path root, FileAccess access, long reservedBytes, Function<ChunkId, Optional<Slot>> slots) {
    this.slots = slots;
    this.root = root;
    this.access = access;
    this.reservedBytes = reservedBytes;
    this.inodes = new InodeReserve(root);
    this.unchecked = new UncheckedBlobs(root, access);
    this.staged = new StagedBlobs(() -> new StagedBlob(this, access));
    this.directorySyncs = new DirectorySyncs(access);
  }

  /** Syncs the node's directory, which the previous process may have left unsynced. */
  public void syncRoot() throws IOException {
    access.forceDirectory(root);
    unchecked.recover();
  }

  private void sync(Path file, BackgroundSync.Sync content) throws IOException {
    BackgroundSync name = BackgroundSync.start(() -> directorySyncs.sync(file.getParent()));
    content.run();
    name.await();
    markSynced(file);
  }

  private synchronized void markSynced(Path file) {
    suspects.remove(file);
    synced.remove(file);
    synced.add(file);
    if (synced.size() > MAX_SYNCED) {
      synced.remove(synced.iterator().next());
    }
  }

  private synchronized boolean forgetSynced(Path file) {
    suspects.remove(file);
    return synced.remove(file);
  }

  /** Deletes the blobs that the previous process was receiving, as their clients are gone. */
  public void clearIncoming() throws IOException {
    Disk.ensureDirectory(incoming());
    for (Path file : blobsIn(incoming())) {
      Files.deleteIfExists(file);
    }
  }

  public Path incoming() {
    return root.resolve(INCOMING);
  }

  Path newIncomingPart() {
    return incoming().resolve("value-" + UUID.randomUUID() + PART);
  }

  public InodeReserve inodes() {
    return inodes;
  }

  public StagedBlobs staged() {
    return staged;
  }

  public UncheckedBlobs unchecked() {
    return unchecked;
  }

  public Path directoryOf(ChunkId chunk) {
    return root.resolve(chunk.directoryName());
  }

  public Path fileOf(ChunkId chunk, String name) {
    return directoryOf(chunk).resolve(checkName(name));
  }

  private Path fileOf(ChunkId chunk, BlobLayout layout) {
    return directoryOf(chunk).resolve(layout.name());
  }

  /** Returns how the node's replica of a chunk has to store a blob. */
  public BlobLayout layoutOf(ChunkId chunk, BlobRef blob) {
    return slots.apply(chunk).<BlobLayout>map(slot -> new Fragment(blob, slot)).orElse(blob);
  }

  /** Returns all paths at which a chunk may have bytes of a blob. */
  private List<Path> pathsOf(ChunkId chunk, String name) {
    Path whole = fileOf(chunk, name);
    return Stream.concat(
            Stream.of(whole), Slot.ALL.stream().map(it -> whole.resolveSibling(it.fileName(name))))
        // In this order, a deletion does not miss a file that is being completed.
        .flatMap(file -> Stream.of(partOf(file), file))
        .toList();
  }

  /** Whether a chunk has any file of a blob, even an incomplete one. */
  public boolean hasAnyFile(ChunkId chunk, String name) {
    return !pathsOf(chunk, name).stream().allMatch(Files::notExists);
  }

  /** Like {@link #hasAnyFile}, but ignores the empty file that a failed pull leaves. */
  public boolean hasAnyBytes(ChunkId chunk, String name) {
    return pathsOf(chunk, name).stream().anyMatch(it -> it.toFile().length() > 0);
  }

  /** Whether a chunk has a complete file with a blob or with its fragment, which may be damaged. */
  public boolean hasCompleteFile(ChunkId chunk, String name) {
    return !pathsOf(chunk, name).stream().filter(it -> !isPart(it)).allMatch(Files::notExists);
  }

  /** Whether a chunk has a complete file with the whole blob, or this node has received one. */
  public boolean hasWhole(ChunkId chunk, String name) {
    return fileOf(chunk, name).toFile().exists() || incoming(name).toFile().exists();
  }

  private static boolean isPart(Path file) {
    return file.toString().endsWith(PART);
  }

  private static boolean isFragment(Path file) {
    return file.getFileName().toString().contains("+");
  }

  /** Returns the path that a blob's file has as long as it is incomplete. */
  public static Path partOf(Path file) {
    return file.resolveSibling(file.getFileName() + PART);
  }

  public Path incoming(String name) {
    return incoming().resolve(checkName(name));
  }

  /** Checks a name, as names come from other nodes and from files. */
  private static String checkName(String name) {
    if (!BlobRef.isName(name)) {
      throw new IllegalArgumentException("invalid file name of a large value: " + name);
    }
    return name;
  }

  /** Opens the incomplete file of a chunk's blob, or creates it with the staged blocks. */
  public PartFile openPart(ChunkId chunk, BlobLayout blob) throws IOException {
    Path file = fileOf(chunk, blob);
    Optional<PartFile> adopted =
        blob instanceof BlobRef whole ? staged.adopt(file, whole) : Optional.empty();
    if (adopted.isPresent()) {
      return adopted.get();
    }
    if (touch(partOf(file)) && access.isShared(partOf(file))) {
      unshare(partOf(file), blob);
    }
    return PartFile.open(access, file, blob);
  }

  /** Replaces a damaged file by a copy of its readable blocks, which a repair may write into. */
  private void unshare(Path part, BlobLayout blob) throws IOException {
    checkSpaceFor(SpaceUse.REPLICATION, blob.length());
    Path own = newIncomingPart();
    try (FileChannel from = access.open(part, StandardOpenOption.READ);
        FileChannel to =
            access.open(own, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int block = 0; block < blob.blockCount(); block++) {
        Disk.writeAll(to, blob.startOf(block), ByteBuffer.wrap(PartFile.read(from, blob, block)));
      }
      to.force(true);
      Files.move(own, part, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(own);
    }
  }

  /** Touches a file so that it is not deleted as an orphan. Returns whether it exists. */
  private synchronized boolean touch(Path file) throws IOException {
    suspects.remove(file);
    boolean exists = Files.exists(file);
    if (exists) {
      Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
    }
    return exists;
  }

  /** Fails if this many bytes would take more of the reserve than their use may. */
  public void checkSpaceFor(SpaceUse use, long bytes) throws IOException {
    if (bytes > 0 && access.usableBytes(root) - bytes < use.minFreeBytes(reservedBytes)) {
      throw new IOException("not enough disk space for " + bytes + " bytes of values");
    }
    if (bytes > 0) {
      checkInodesFor(use);
    }
  }

  private void checkInodesFor(SpaceUse use) throws IOException {
    inodes.refill();
    if (use == SpaceUse.PUT ? inodes.isShort() : !inodes.allows(use)) {
      throw new IOException("the disk is out of inodes");
    }
  }

  /** Creates the file of a blob that this node is about to receive. */
  public IncomingBlob receive(EntryId id) throws IOException {
    return receive(id, IncomingBlob.Listener.NONE);
  }

  public IncomingBlob receive(EntryId id, IncomingBlob.Listener listener) throws IOException {
    checkInodesFor(SpaceUse.PUT);
    return new IncomingBlob(this, access, id, listener);
  }

  /** Serves a spooled blob from one open file until the returned task runs, which may block. */
  public Runnable keepOpen(SpooledBlob blob) {
    OpenSpool spool = new OpenSpool(access, blob.file());
    openSpools.put(blob.value().name(), spool);
    return () -> {
      openSpools.remove(blob.value().name(), spool);
      spool.close();
    };
  }

  /**
   * Gives a file its final name and returns whether that succeeded. The file counts as missing
   * until it is synced, and is deleted if that fails.
   */
  public boolean name(Path file, Naming naming, BackgroundSync.Sync content) throws IOException {
    boolean wasSynced = forgetSynced(file);
    boolean isNamed = false;
    try {
      isNamed = naming.run();
    } finally {
      if (!isNamed && wasSynced) {
        markSynced(file);
      }
    }
    if (!isNamed) {
      return false;
    }
    try {
      sync(file, content);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
    return true;
  }

  /** Hard-links and syncs a verified file; returns false if links are not possible. */
  public boolean link(Path file, Path existing) throws IOException {
    PartFile.createDirectoryOf(file);
    return name(file, () -> access.link(file, existing), () -> force(file));
  }

  /**
   * Gives a chunk a blob as a synced hard link to the verified file of another blob with the same
   * content.
   *
   * @return false if that file is missing, or cannot be linked
   */
  public boolean tryLinkCopy(ChunkId chunk, BlobRef blob, Path original) throws IOException {
    try {
      // Links share their time, and an old one would be deleted as an orphan ahead of its entry.
      if (!touch(original)) {
        return false;
      }
    } catch (FileSystemException e) {
      return false;
    }
    Files.deleteIfExists(partOf(fileOf(chunk, blob)));
    return link(fileOf(chunk, blob), original);
  }

  private void force(Path file) throws IOException {
    try (FileChannel channel = access.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  /**
   * Verifies and syncs an existing file, so that the node {@link #holds} it. Returns false if it is
   * missing, or damaged and now {@linkplain #markPartial partial}.
   */
  public boolean tryReuse(ChunkId chunk, BlobLayout blob) throws IOException {
    Path file = fileOf(chunk, blob);
    if (!touch(file)) {
      return false;
    } else if (!isIntact(chunk, blob)) {
      markPartial(chunk, blob);
      return false;
    }
    try (FileChannel channel =
        access.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      // After a failed fsync, the page cache keeps bytes that the next one would not write. A
      // shared file has passed the fsync of its link, which would have been deleted otherwise.
      if (!access.isShared(file)) {
        Disk.rewrite(channel, 0, blob.length());
      }
      sync(file, () -> channel.force(true));
    }
    return true;
  }

  /**
   * Whether the node is known to have the complete blob on its disk. If so, it is retained for at
   * least another half hour.
   */
  public synchronized boolean holds(ChunkId chunk, BlobLayout blob) {
    Path file = fileOf(chunk, blob);
    unclaimed.remove(file);
    if (!synced.contains(file)) {
      return false;
    }
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      if (found.size() != blob.length()) {
        return false;
      }
      markSynced(file);
      if (found
          .lastModifiedTime()
          .toInstant()
          .isBefore(Instant.now().minus(OrphanBlobCleaner.GRACE_PERIOD.dividedBy(2)))) {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
      }
      return true;
    } catch (NoSuchFileException | NotDirectoryException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Records that a missing blob is about to be pulled ahead of its entry. */
  public synchronized void markUnclaimed(ChunkId chunk, String name) {
    // An existing file may have an entry, even if the node does not know that it is synced.
    if (Files.notExists(fileOf(chunk, name))) {
      unclaimed.add(fileOf(chunk, name));
    }
    if (unclaimed.size() > MAX_UNCLAIMED) {
      unclaimed.remove(unclaimed.iterator().next());
    }
  }

  /**
   * Deletes the blob of a failed put, unless {@link #holds} was called since {@link
   * #markUnclaimed}. A replica calls it before it accepts an entry, so no entry loses its blob.
   */
  public synchronized void deleteUnclaimed(ChunkId chunk, String name) throws IOException {
    Path file = fileOf(chunk, name);
    if (unclaimed.remove(file)) {
      Files.deleteIfExists(file);
      Files.deleteIfExists(partOf(file));
    }
  }

  /** Whether a chunk's blob, or its fragment here, has a file of the right length. */
  public boolean hasLengthOf(ChunkId chunk, BlobRef blob) {
    BlobLayout layout = layoutOf(chunk, blob);
    return fileOf(chunk, layout).toFile().length() == layout.length();
  }

  /** Whether the node has a chunk's blob, without damage. */
  public boolean isIntact(ChunkId chunk, BlobLayout blob) throws IOException {
    return StoredBlob.damageOf(access, fileOf(chunk, blob), blob).isEmpty();
  }

  /**
   * Compares a block's piece in a complete file with what it should be, and overwrites and syncs it
   * if they differ. Returns whether they did.
   */
  public boolean correct(ChunkId chunk, BlobLayout blob, int block, byte[] piece)
      throws IOException {
    try (FileChannel channel =
        access.open(fileOf(chunk, blob), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (Arrays.equals(piece, Disk.read(channel, blob.startOf(block), piece.length))) {
        return false;
      }
      Disk.writeAll(channel, blob.startOf(block), ByteBuffer.wrap(piece));
      channel.force(false);
      return true;
    }
  }

  /**
   * Renames the file of a damaged blob as incomplete, so that a pull replaces its wrong blocks. No
   * pull of the blob may be in flight.
   */
  public void markPartial(ChunkId chunk, BlobLayout blob) throws IOException {
    Path file = fileOf(chunk, blob);
    if (Files.exists(file)) {
      Files.move(
          file, partOf(file), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Records that a search has found no entry for a blob: see {@link SuspectedOrphans}. */
  public synchronized void suspectOrphan(ChunkId chunk, String name, Instant now) {
    suspects.add(fileOf(chunk, name), now);
  }

  synchronized void expireSuspects(Instant now) {
    suspects.expire(now);
  }

  /** Returns a time after which a file has not been used under this name. */
  synchronized Instant lastUse(Path file) throws IOException {
    Instant modified = Files.getLastModifiedTime(file).toInstant();
    Optional<Instant> unusedSince = suspects.unusedSince(file).filter(modified::isAfter);
    // Only the time of a file with one name shows that a pull is writing into it.
    return unusedSince.isPresent() && access.isShared(file) ? unusedSince.get() : modified;
  }

  /** Deletes a file whose {@link #lastUse} is before {@code cutoff}; returns whether it did. */
  public synchronized boolean deleteIfOlder(Path file, Instant cutoff) throws IOException {
    return Files.exists(file) && lastUse(file).isBefore(cutoff) && Files.deleteIfExists(file);
  }

  /**
   * Reads a range of a blob. If the node has no complete file, falls back to a partial one: its
   * bytes may be wrong, but may also be the last intact copy.
   */
  public Block readBlock(ChunkId chunk, List<ChunkId> alsoIn, String name, long from, int maxBytes)
      throws IOException {
    int length = Math.max(0, Math.min(maxBytes, BlobRef.BLOCK_BYTES));
    OpenSpool spool = openSpools.get(name);
    Optional<byte[]> spooled = spool == null ? Optional.empty() : spool.read(from, length);
    if (spooled.isPresent()) {
      return new Block(spooled.get(), false);
    }
    List<Path> candidates = new ArrayList<>();
    candidates.add(fileOf(chunk, name));
    alsoIn.forEach(other -> candidates.add(fileOf(other, name)));
    List<Path> parts = candidates.stream().map(BlobFiles::partOf).toList();
    candidates.add(incoming(name));
    byte[] bytes = read(candidates, from, length);
    return bytes.length > 0 ? new Block(bytes, false) : new Block(read(parts, from, length), true);
  }

  /**
   * Reads a block's cell with its CRC, from a slot's fragment or else from its partial file.
   *
   * @param blockBytes the length of the whole block
   */
  public Block readCell(ChunkId chunk, String name, Slot slot, int block, int blockBytes)
      throws IOException {
    Path file = fileOf(chunk, name).resolveSibling(slot.fileName(name));
    int length = slot.pieceBytes(Math.max(0, Math.min(blockBytes, BlobRef.BLOCK_BYTES)));
    byte[] bytes = read(file, slot.startOf(block), length);
    return bytes.length > 0
        ? new Block(bytes, false, Optional.of(slot))
        : new Block(read(partOf(file), slot.startOf(block), length), true, Optional.of(slot));
  }

  /** Returns the slots of which a chunk has a blob's fragment, complete or not. */
  public List<Slot> slotsOf(ChunkId chunk, String name) {
    Path whole = fileOf(chunk, name);
    return Slot.ALL.stream()
        .filter(
            slot -> {
              Path file = whole.resolveSibling(slot.fileName(name));
              return file.toFile().exists() || partOf(file).toFile().exists();
            })
        .toList();
  }

  /**
   * Bytes of a blob; none if the node lacks them.
   *
   * @param partial whether they are from an incomplete file, and may be wrong
   * @param slot present if they are a cell
   */
  public record Block(byte[] bytes, boolean partial, Optional<Slot> slot) {
    Block(byte[] bytes, boolean partial) {
      this(bytes, partial, Optional.empty());
    }
  }

  /** Returns some bytes of the first file that has them. */
  private byte[] read(List<Path> files, long from, int length) throws IOException {
    byte[] bytes = {};
    for (Iterator<Path> next = files.iterator(); bytes.length == 0 && next.hasNext(); ) {
      bytes = read(next.next(), from, length);
    }
    return bytes;
  }

  private byte[] read(Path file, long from, int length) throws IOException {
    try (FileChannel channel = access.open(file, StandardOpenOption.READ)) {
      byte[] bytes = Disk.read(channel, from, length);
      return bytes.length == length ? bytes : new byte[0];
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }

  public static List<Path> blobsIn(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "value-*")) {
        found.forEach(files::add);
      } catch (NoSuchFileException dropped) {
        return List.of();
      }
    }
    return files;
  }

  /**
   * Whether a chunk may have an incomplete blob here, or only a fragment where it should have a
   * whole one. Lists its directory.
   */
  public boolean hasIncomplete(ChunkId chunk) {
    try {
      Set<Path> files = Set.copyOf(blobsIn(directoryOf(chunk)));
      boolean storesWhole = slots.apply(chunk).isEmpty();
      return files.stream()
          .anyMatch(
              file ->
                  isPart(file)
                      || (storesWhole && isFragment(file) && !files.contains(wholeOf(file))));
    } catch (IOException e) {
      return true;
    }
  }

  /** Whether a whole blob of a closed chunk waits for its repair. Lists its directory. */
  public boolean hasDamagedWholeBlobs(ChunkId chunk) {
    try {
      return blobsIn(directoryOf(chunk)).stream().anyMatch(it -> isPart(it) && !isFragment(it));
    } catch (IOException e) {
      return true;
    }
  }

  static Path wholeOf(Path file) {
    return file.resolveSibling(OrphanBlobCleaner.nameIn(file));
  }

  /** Returns a chunk's whole blobs, complete or not, and the fragments of other slots than one. */
  public List<Path> filesOutside(ChunkId chunk, Slot slot) throws IOException {
    return blobsIn(directoryOf(chunk)).stream()
        .filter(
            file -> {
              Path kept = file.resolveSibling(slot.fileName(OrphanBlobCleaner.nameIn(file)));
              return !file.equals(kept) && !file.equals(partOf(kept));
            })
        .toList();
  }

  /** Durably deletes the {@link #filesOutside} the slot of a converted replica. */
  public void retainOnly(ChunkId chunk, Slot slot) throws IOException {
    for (Path file : filesOutside(chunk, slot)) {
      Files.deleteIfExists(file);
    }
    access.forceDirectory(directoryOf(chunk));
  }

  /** Deletes a blob of a chunk, whose entry is erased. */
  public void delete(ChunkId chunk, String name) {
    try {
      try (FileChannel erased =
          Disk.open(
              directoryOf(chunk).resolve(ERASED),
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND)) {
        Channels.newOutputStream(erased).write(lineOf(name).getBytes(StandardCharsets.US_ASCII));
      } catch (IOException e) {
        if (Disk.isDeviceError(e)) {
          // Otherwise every further attempt would fail too.
          Disk.zeroBadSectors(directoryOf(chunk).resolve(ERASED));
        }
        throw e;
      } finally {
        // On a full disk, this makes space for the next attempt.
        for (Path file : pathsOf(chunk, name)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (NoSuchFileException e) {
      // Only a quarantined replica has the entry, and there are no blobs.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Hashes a blob's name, which has the CRC of its value. */
  private static String lineOf(String name) {
    byte[] hash = Digests.sha256().digest(name.getBytes(StandardCharsets.US_ASCII));
    return HexFormat.of().formatHex(hash, 0, Long.BYTES) + "\n";
  }

  /** Whether {@link #delete} is known to have deleted a blob. Reads a file. */
  public boolean isErased(ChunkId chunk, String name) {
    try {
      return Files.readString(directoryOf(chunk).resolve(ERASED), StandardCharsets.ISO_8859_1)
          .contains(lineOf(name));
    } catch (IOException e) {
      return false;
    }
  }

  /** Remembers the entry of a received blob that outlives its put, until its file is deleted. */
  public void retain(SpooledBlob blob, DomainName domain, byte[] key, EntryId id) {
    Frame entry = Frame.at(blob.value().frame(id, key), 0);
    retainedSpools.put(blob, new UncertainPut(domain, entry));
  }

  /**
   * Deletes the {@linkplain #retain retained} blobs whose entries are erased, and all staged blobs,
   * whose keys are unknown.
   */
  public void eraseSpools(BiPredicate<DomainName, Frame> isErased) throws IOException {
    staged.discardAll();
    for (Map.Entry<SpooledBlob, UncertainPut> spool : retainedSpools.entrySet()) {
      if (isErased.test(spool.getValue().domain(), spool.getValue().entry())) {
        Files.deleteIfExists(spool.getKey().file());
      }
    }
    forgetDeletedSpools();
  }

  void forgetDeletedSpools() {
    retainedSpools.keySet().removeIf(blob -> Files.notExists(blob.file()));
  }

  /** Makes the next cleanup compare all old blobs of a chunk with its entries. */
  public void requestCleanup(ChunkId chunk) {
    toClean.add(directoryOf(chunk));
  }

  /**
   * Whether {@link #requestCleanup} was called for a directory since the last call of this method.
   */
  boolean takeCleanupRequest(Path directory) {
    return toClean.remove(directory);
  }

  public void onRepairFailed(ChunkId chunk) {
    repairFailureListener.accept(chunk);
  }

  /** Sets the listener of {@link #onRepairFailed}, which must not block. */
  public void setRepairFailureListener(Consumer<ChunkId> listener) {
    repairFailureListener = listener;
  }

  /** Deletes the blobs of a closed chunk that none of its entries needs. */
  public void deleteUnreferenced(ChunkId chunk, OrphanBlobCleaner.Names names) throws IOException {
    List<Path> blobs = blobsIn(directoryOf(chunk));
    Set<String> needed = blobs.isEmpty() ? Set.of() : names.in(directoryOf(chunk));
    for (Path file : blobs) {
      if (!needed.contains(OrphanBlobCleaner.nameIn(file))) {
        Files.deleteIfExists(file);
      }
    }
    unchecked.removeIfNoOrphans(directoryOf(chunk), needed);
  }

  /**
   * Whether an unreadable replica of a chunk was quarantined. Its blobs stay in the directory of
   * the next replica, which needs them and may not have all entries yet: they may exist on no other
   * node.
   */
  public static boolean hasQuarantinedReplica(Path directory) throws IOException {
    String chunk = directory.getFileName().toString().substring(ChunkId.DIRECTORY_PREFIX.length());
    try (DirectoryStream<Path> quarantined =
        Files.newDirectoryStream(
            directory.getParent(), FileJournal.QUARANTINE_PREFIX + chunk + ".*[0-9]")) {
      return quarantined.iterator().hasNext();
    }
  }

  /**
   * Deletes all blobs of a chunk whose replica here was dropped, if no other replica is
   * quarantined.
   */
  public void erase(ChunkId chunk) {
    unchecked.setOpen(chunk, false, Runnable::run);
    try {
      if (hasQuarantinedReplica(directoryOf(chunk))) {
        return;
      }
      for (Path file : blobsIn(directoryOf(chunk))) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(directoryOf(chunk).resolve(ERASED));
      unchecked.removeIfNoOrphans(directoryOf(chunk), Set.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Path> chunkDirectories() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> directories =
        Files.newDirectoryStream(root, ChunkId.DIRECTORY_PREFIX + "*")) {
      directories.forEach(found::add);
    }
    return found;
  }
}
