package dev.ringo.request.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.ringo.format.Frame;
import dev.ringo.model.KeyOrFolder;
import dev.ringo.replica.read.KeyPage;
import dev.ringo.request.Paged;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Groups sorted keys into folders with a skip scan: each page starts after the last folder, so the
 * cost depends on the number of listed items and not on the size of the folders.
 *
 * @param fetch fetches keys with the prefix, given an exclusive lower bound and the page size
 */
public record FolderListing(
    byte[] prefix, byte[] delimiter, BiFunction<byte[], Integer, CompletionStage<KeyPage>> fetch) {

  /** Pages grow while most of their keys are listed, and shrink within large folders. */
  private static final int MIN_PAGE_SIZE = 100;

  private static final int MAX_PAGE_SIZE = 1000;

  /** Returns the first page of the items whose names are greater than {@code after}. */
  public CompletionStage<Paged<List<KeyOrFolder<byte[]>>>> after(byte[] after) {
    return page(itemOf(after), MIN_PAGE_SIZE);
  }

  private CompletionStage<Paged<List<KeyOrFolder<byte[]>>>> page(
      KeyOrFolder<byte[]> after, int size) {
    return fetch.apply(greatestKeyOf(after), size).thenApply(this::grouped);
  }

  private Paged<List<KeyOrFolder<byte[]>>> grouped(KeyPage page) {
    List<KeyOrFolder<byte[]>> items = new ArrayList<>();
    for (byte[] key : page.keys()) {
      KeyOrFolder<byte[]> item = itemOf(key);
      if (items.isEmpty() || !Arrays.equals(items.get(items.size() - 1).name(), item.name())) {
        items.add(item);
      }
    }
    int nextSize = Math.min(MAX_PAGE_SIZE, Math.max(MIN_PAGE_SIZE, 4 * items.size()));
    return new Paged<>(
        items,
        page.hasMore()
            ? Optional.of(() -> page(items.get(items.size() - 1), nextSize))
            : Optional.empty());
  }

  private KeyOrFolder<byte[]> itemOf(byte[] key) {
    return itemOf(key, prefix, delimiter);
  }

  /** Returns the folder that contains a key, or else the key. */
  public static KeyOrFolder<byte[]> itemOf(byte[] key, byte[] prefix, byte[] delimiter) {
    String text = new String(key, ISO_8859_1);
    int at = text.indexOf(new String(delimiter, ISO_8859_1), prefix.length);
    return at < 0 || delimiter.length == 0 || !text.startsWith(new String(prefix, ISO_8859_1))
        ? new KeyOrFolder<>(key, false)
        : new KeyOrFolder<>(Arrays.copyOf(key, at + delimiter.length), true);
  }

  /** Returns the key after which the next item begins. */
  public static byte[] greatestKeyOf(KeyOrFolder<byte[]> item) {
    byte[] name = item.name();
    if (!item.isFolder() || name.length >= Frame.MAX_KEY_BYTES) {
      return name;
    }
    byte[] greatest = Arrays.copyOf(name, Frame.MAX_KEY_BYTES);
    Arrays.fill(greatest, name.length, greatest.length, (byte) 0xff);
    return greatest;
  }
}
