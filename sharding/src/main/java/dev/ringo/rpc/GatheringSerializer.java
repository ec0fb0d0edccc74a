package dev.ringo.rpc;

import java.util.List;

/** A serializer whose output is written with a gathering write. */
public interface GatheringSerializer {

  /** Encodes a message without copying its large arrays. */
  List<byte[]> toParts(Object message);
}
