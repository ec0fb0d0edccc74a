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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the versions of a key. */
public final class Versions {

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
      Request.Line print =
          line -> out.write(StandardOutput.line(json.isEnabled() ? Json.text(line) : text(line)));
      if (list(gateway, Paths.item(domain, key), query, print) == 0) {
        throw CommandFailure.notFound("the key has no values");
      }
    }
  }

  private static String text(Map<?, ?> version) {
    Metadata metadata = metadataIn(version);
    return "%s  %s  %s bytes%s"
        .formatted(
            version.get("id"),
            Instant.ofEpochSecond(Reply.number(version, "time")),
            version.get("size"),
            metadata.isEmpty() ? "" : "  " + MetadataCodec.toJson(metadata));
  }

  /**
   * Reads the versions of the key at a path, and returns their number.
   *
   * @param query further parameters, each with an ampersand before it
   */
  public static long list(GatewayClient gateway, String path, String query, Request.Line each)
      throws IOException {
    Request request = gateway.get(path + "?versions" + query);
    return Reply.number(request.list("versions", each), "versions");
  }

  public static Metadata metadataIn(Map<?, ?> version) {
    Object fields = version.get("metadata");
    return fields == null ? Metadata.NONE : MetadataCodec.fromJson(Json.text(fields));
  }
}
