package dev.ringo.node.cli.remote;

import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.StandardOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the versions of a key. */
public final class Versions {

  /** A version of a key, with its time in epoch seconds. See {@link #metadataIn}. */
  public record Line(
      String id, long time, long size, Optional<String> sha256, Map<String, Object> metadata) {}

  private record Trailer(long versions) {}

  private Versions() {}

  @Command(
      name = "versions",
      description =
          "Prints the id, time, size and metadata of each value of a key, oldest first. Exits with"
              + " 5 if the key has no values. --json adds the SHA-256.",
      footer = {
        "  ringo versions archive photo.jpg",
        "  ringo versions archive photo.jpg --latest --json | jq .metadata"
      })
  static void versions(
      @Parameters(paramLabel = "DOMAIN", description = "An existing domain.") String domain,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Option(names = "--latest", description = "The newest value only.") boolean latest,
      @Mixin TimeOptions times,
      @Mixin PartialOption partial,
      @Mixin GatewayClient gateway,
      @Mixin JsonOption json)
      throws IOException {
    String query = (latest ? "&latest" : "") + times.query() + partial.query();
    try (OutputStream out = StandardOutput.open()) {
      Request request = gateway.get(Paths.item(domain, key) + "?versions" + query);
      String trailer =
          request.jsonLines(
              "versions",
              line -> out.write(StandardOutput.line(json.isEnabled() ? line : text(line))));
      if (Reply.as(trailer, Trailer.class).versions() == 0) {
        throw CommandFailure.notFound("the key has no values");
      }
    }
  }

  private static String text(String line) {
    Line version = Reply.as(line, Line.class);
    Metadata metadata = metadataIn(version);
    return "%s  %s  %s bytes%s"
        .formatted(
            version.id(),
            Instant.ofEpochSecond(version.time()),
            version.size(),
            metadata.isEmpty() ? "" : "  " + MetadataCodec.toJson(metadata));
  }

  /**
   * Reads the versions of the key at a path, and returns their number.
   *
   * @param query further parameters, each with an ampersand before it
   */
  public static long list(
      GatewayClient gateway, String path, String query, Request.LineReader<Line> each)
      throws IOException {
    Request request = gateway.get(path + "?versions" + query);
    return Reply.as(request.list("versions", Line.class, each), Trailer.class).versions();
  }

  public static Metadata metadataIn(Line version) {
    return MetadataCodec.fromJson(Json.text(version.metadata()));
  }
}
