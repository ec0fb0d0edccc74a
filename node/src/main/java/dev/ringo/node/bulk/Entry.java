package dev.ringo.node.bulk;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** An entry of a domain. The head is its frame up to the value. The value can be read once. */
public record Entry(byte[] head, EntryId id, byte[] key, int length, InputStream value) {

  public void copyTo(OutputStream out) throws IOException {
    out.write(head);
    value.transferTo(out);
    out.write(Frame.afterValue());
  }
}
