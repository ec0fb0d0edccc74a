package dev.ringo.node.cli.domain;

import dev.ringo.format.Metadata;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.KeyOptions;
import dev.ringo.node.cli.PartialOption;
import dev.ringo.node.cli.ProgressLines;
import dev.ringo.node.cli.TimeOptions;
import dev.ringo.node.cli.ValueOption;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.Json;
import dev.ringo.node.output.Progress;
import dev.ringo.node.output.StandardOutput;
import dev.ringo.node.output.TextTable;
import dev.ringo.node.remote.Answer;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Domains;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.data.DomainKeys;
import dev.ringo.node.remote.data.DomainKeys.Pick;
import dev.ringo.node.remote.data.Download;
import dev.ringo.node.remote.data.KeyRange;
import dev.ringo.text.EventTime;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for domains, their keys and their values. */
public final class DomainCommands {

  private static final String A_DOMAIN = "An existing domain.";

  private DomainCommands() {}

  @Command(
      name = "create",
      description = "Creates a domain.",
      footer = {
        "  ringo create archive                the default number of replicas",
        "  ringo create archive --replicas 5   five replicas",
        "  ringo create photos --unversioned   a bucket, as S3 tools create it",
        "  ringo create archive --keep 90d     values expire after 90 days"
      })
  static void create(
      @Parameters(paramLabel = "DOMAIN", description = "Its name.") String domain,
      @Option(
              names = "--replicas",
              paramLabel = "N",
              description = "Total number of replicas (default: ringo.domain.replicas).")
          Optional<Integer> replicas,
      @Option(
              names = "--noindex",
              description = "Omits the index of keys: 'get' finds nothing, 'cat' prints all.")
          boolean noindex,
      @Option(
              names = "--unversioned",
              description = "Makes an ordinary S3 bucket, in which an S3 put replaces the object.")
          boolean unversioned,
      @Mixin RetentionCommands.RetentionOptions retention,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json) {
    Domains.Created created =
        connection
            .cluster()
            .domains()
            .createNew(
                Name.typed("domain name", domain),
                replicas,
                noindex,
                unversioned,
                retention.changes());
    json.report(
        "created: chunk %s, owner %s%s"
            .formatted(
                created.chunk(),
                created.owner(),
                created
                    .replicas()
                    .map(it -> ", replicas " + it + " (not enough nodes)")
                    .orElse("")),
        Json.object(
            "chunk",
            created.chunk(),
            "owner",
            created.owner(),
            "replicas",
            created.replicas().orElse(null)));
  }

  @Command(
      name = "delete",
      description =
          "Permanently deletes a domain. Without --yes it only reports what would be lost.",
      footer = {"  ringo delete archive", "  ringo delete archive --yes"})
  static void delete(
      @Parameters(paramLabel = "DOMAIN", description = A_DOMAIN) String domain,
      @Option(names = "--yes", description = "Confirms the deletion.") boolean confirmed,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json) {
    Name name = Name.typed("domain name", domain);
    if (!confirmed) {
      throw reportLoss(connection.cluster(), name, false, json);
    }
    json.report("deleted", connection.cluster().domains().delete(name));
  }

  /**
   * Prints what the deletion of a domain or table would lose, and returns the command's failure.
   */
  public static CommandFailure reportLoss(
      Cluster cluster, Name name, boolean expectsTable, JsonOption json) {
    DomainLine found =
        cluster
            .domains()
            .find(name, Domains.Detail.SIZES)
            .orElseThrow(
                () -> CommandFailure.notFound("no domain or table has this name; see 'ringo ls'"));
    boolean isTable = found.table();
    if (isTable != expectsTable) {
      String kind = isTable ? "table: 'ringo table drop'" : "domain: 'ringo delete'";
      throw CommandFailure.notFound(name + " is a " + kind + " deletes it");
    }
    if (!isTable) {
      Optional<String> refusal = cluster.policies().of(name).deletion();
      if (refusal.isPresent()) {
        throw CommandFailure.failed("the deletion would be " + refusal.get());
      }
    }
    json.report(
        "%s entries of %s bytes would be lost."
            .formatted(
                found.entries().map(String::valueOf).orElse("?"),
                found.size().map(String::valueOf).orElse("?")),
        ReplyJson.fields(found));
    return CommandFailure.unconfirmed("delete them permanently");
  }

  @Command(
      name = "put",
      description = {
        "Adds a value under a key, or replaces it in a bucket without versioning.",
        "The value is the argument, a file, or standard input."
      },
      footer = {
        "  ringo put archive greeting 'hello, world'",
        "  ringo put archive photo --file photo.jpg",
        "  tar c /etc | ringo put archive etc-2026-11-22"
      })
  static void put(
      @Parameters(paramLabel = "DOMAIN", description = A_DOMAIN) String domain,
      @Parameters(paramLabel = "KEY", description = "1 to 4,096 bytes.") String key,
      @Parameters(arity = "0..1", paramLabel = "VALUE", description = "The value.") String value,
      @Mixin ValueOption source,
      @Mixin MetadataOptions metadataOptions,
      @Option(
              names = "--time",
              paramLabel = "TIME",
              description =
                  "When the event happened, such as 2026-12-01T08:00:00Z or seconds since 1970. Queries by time use it instead of the time of the put.")
          Optional<String> time,
      @Option(names = "--if-absent", description = "Exits with 6 instead if the key has a value.")
          boolean ifAbsent,
      @Option(
              names = "--idempotency-key",
              paramLabel = "TEXT",
              description =
                  "1 to 128 bytes that identify the put for ten minutes, so that retries are"
                      + " deduplicated.")
          Optional<String> givenKey,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json)
      throws IOException {
    Optional<String> guessedType = source.guessedType();
    Metadata metadata =
        metadataOptions.toMetadata(guessedType).withTime(time.map(DomainCommands::eventTime));
    DomainKeys keys = DomainKeys.of(connection.cluster(), domain);
    Name name = Name.typed("key", key);
    DomainKeys.Stored stored =
        source.send(
            value, content -> keys.put(name, content, guessedType, metadata, ifAbsent, givenKey));
    json.report(
        "stored: chunk %s, entry %s, owner %s"
            .formatted(stored.chunk(), stored.id(), stored.owner()),
        Json.object("chunk", stored.chunk(), "id", stored.id(), "owner", stored.owner()));
  }

  private static long eventTime(String text) {
    try {
      return EventTime.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("--time " + text + ": " + e.getMessage());
    }
  }

  private static final class OutputFormat {

    @Option(names = "--all", description = "All values in the order of their puts, a line each.")
    private boolean all;

    @Option(
        names = {"--first", "--single"},
        description = "The oldest value.")
    private boolean single;

    @Option(
        names = "--raw",
        description = "All values as the gateway writes them: '<length> ok <bytes>' for each.")
    private boolean raw;

    @Option(names = "--latest", description = "The newest value, which is the default.")
    @SuppressWarnings("UnusedVariable") // It only excludes the other options.
    private boolean latest;

    @Option(
        names = "--version",
        paramLabel = "ID",
        description = "Only the value with this id from 'ringo versions'.")
    private String version;

    Pick pick() {
      return all || raw || version != null ? Pick.ALL : single ? Pick.FIRST : Pick.LATEST;
    }
  }

  @Command(
      name = "get",
      description =
          "Prints the newest value of a key. A file or pipe gets its exact bytes. --json adds its id and time.",
      footer = {
        "  ringo get archive greeting",
        "  ringo get archive photo > photo.jpg",
        "  ringo get archive greeting --all --since 2026-12-01T08:00:00Z",
        "  ringo get archive greeting --json | jq -r '.value | @base64d'"
      })
  static void get(
      @Parameters(paramLabel = "DOMAIN", description = A_DOMAIN) String domain,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @ArgGroup OutputFormat format,
      @Mixin TimeOptions times,
      @Mixin PartialOption partial,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json)
      throws IOException {
    OutputFormat given = format == null ? new OutputFormat() : format;
    if (json.isEnabled() && given.raw) {
      throw CommandFailure.usage("--json and --raw cannot be combined");
    }
    DomainKeys.Selection selection =
        new DomainKeys.Selection(
            given.pick(),
            Name.typedIfAny("version", given.version),
            times.since(),
            times.until(),
            partial.isAllowed());
    DomainKeys keys = DomainKeys.of(connection.cluster(), domain);
    Progress progress = new Progress(Progress.Unit.BYTES);
    try (Download values = keys.get(Name.typed("key", key), selection, json.isEnabled());
        OutputStream out = StandardOutput.open()) {
      values.requireFound();
      if (!StandardOutput.isTerminal()) {
        values.onRead(progress::add);
      }
      progress.begin(0, values.length());
      if (json.isEnabled() && !selection.isSingle()) {
        values.copyLines(out);
      } else if (selection.isSingle() || given.raw) {
        values.body().transferTo(out);
        if (json.isEnabled() || StandardOutput.isTerminal()) {
          out.write('\n');
        }
      } else {
        Values.copy(values.body(), out);
      }
      values.requireComplete();
    } catch (CommandFailure e) {
      boolean isUnknownVersion = given.version != null && e.code().equals("no-such-key");
      throw isUnknownVersion ? CommandFailure.notFound("the key has no such version") : e;
    } finally {
      progress.clear();
    }
  }

  @Command(
      name = "head",
      description =
          "Prints the size, id and time of a key's newest value. Exits with 5 if the key has"
              + " no values.",
      footer = {
        "  ringo head archive greeting",
        "  ringo head archive greeting > /dev/null || echo missing"
      })
  static void head(
      @Parameters(paramLabel = "DOMAIN", description = A_DOMAIN) String domain,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json) {
    DomainKeys.Head head = DomainKeys.of(connection.cluster(), domain).head(Name.typed("key", key));
    Map<String, Object> fields =
        Json.object("key", key, "size", head.size(), "id", head.id().orElse(null));
    head.time()
        .ifPresent(
            time -> fields.put("time", json.isEnabled() ? (Object) time.getEpochSecond() : time));
    json.report(
        fields.entrySet().stream()
            .map(field -> "%-6s%s".formatted(field.getKey(), field.getValue()))
            .collect(Collectors.joining("\n")),
        fields);
  }

  @Command(
      name = "rm",
      description =
          "Deletes an object, as S3 does. With versioning, and in a domain, a delete marker hides it,"
              + " and its versions stay. A domain then counts as a bucket. Exits with 5 if there is no such object.",
      footer = "  ringo rm photos 2026/beach.jpg")
  static void rm(
      @Parameters(paramLabel = "BUCKET", description = "A bucket or domain.") String bucket,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json) {
    boolean isMarker =
        DomainKeys.of(connection.cluster(), bucket).deleteObject(Name.typed("key", key));
    json.report(
        isMarker ? "deleted; its versions stay until 'ringo erase' removes them" : "deleted",
        Json.object("deleted", key, "delete_marker", isMarker));
  }

  @Command(
      name = "ls",
      description =
          "Prints the names of all buckets and domains, or the keys of one. Those that are not"
              + " printable are percent-encoded. 'ringo keys' has more options.",
      footer = {
        "  ringo ls",
        "  ringo ls --sizes",
        "  ringo ls photos 2026/",
        "  ringo ls --json | jq -r 'select(.replicas < 3).domain'"
      })
  static void ls(
      @Parameters(arity = "0..1", paramLabel = "BUCKET", description = "A bucket or domain.")
          String bucket,
      @Parameters(arity = "0..1", paramLabel = "PREFIX", description = KeyOptions.PREFIX)
          String prefix,
      @Option(
              names = "--sizes",
              description =
                  "Adds the logical bytes of each bucket and domain, and the bytes that all its replicas store.")
          boolean sizes,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json)
      throws IOException {
    if (sizes && bucket != null) {
      throw CommandFailure.usage(
          "--sizes takes no BUCKET: 'ringo compression BUCKET' prints the sizes of one");
    } else if (sizes) {
      printSizes(connection.cluster(), json);
    } else if (bucket == null) {
      print(connection.cluster(), false, json);
    } else {
      keys(bucket, prefix, new KeyOptions(), false, new PartialOption(), connection, json);
    }
  }

  private static void printSizes(Cluster cluster, JsonOption json) {
    List<DomainLine> lines =
        cluster.domains().list(Domains.Detail.SIZES).lines().stream()
            .filter(it -> !it.table())
            .toList();
    TextTable table = new TextTable("domain", "entries", "logical", "stored", "replicas");
    for (DomainLine line : lines) {
      table.add(
          Name.display(line.domain(), line.path()),
          line.entries(),
          line.size().map(ProgressLines::bytes),
          line.stored().map(ProgressLines::bytes),
          line.replicas());
    }
    json.print(table, lines.stream().map(ReplyJson::fields).toList());
  }

  public static void print(Cluster cluster, boolean tables, JsonOption json) throws IOException {
    List<Answer<DomainLine>> lines = cluster.domains().answers();
    try (OutputStream out = StandardOutput.open()) {
      for (Answer<DomainLine> line : lines) {
        DomainLine it = line.value();
        if (it.table() == tables) {
          out.write(
              StandardOutput.line(
                  json.isEnabled() ? line.json() : Name.display(it.domain(), it.path())));
        }
      }
    }
  }

  @Command(
      name = "keys",
      description =
          "Prints the keys of a domain in the order of their bytes. Those that are not printable are"
              + " percent-encoded.",
      footer = {
        "  ringo keys archive",
        "  ringo keys archive user/ --limit 10",
        "  ringo keys archive user/ --after user/17",
        "  ringo keys archive --json | jq -r .path"
      })
  static void keys(
      @Parameters(paramLabel = "DOMAIN", description = A_DOMAIN) String domain,
      @Parameters(arity = "0..1", paramLabel = "PREFIX", description = KeyOptions.PREFIX)
          String prefix,
      @Mixin KeyOptions keys,
      @Option(
              names = "--folders",
              description = "Prints one level only: a folder stands for all keys below its slash.")
          boolean folders,
      @Mixin PartialOption partial,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json)
      throws IOException {
    try (OutputStream out = StandardOutput.open()) {
      DomainKeys.of(connection.cluster(), domain)
          .keys(keys.range(prefix, folders, partial.isAllowed()), keyPrinter(out, json));
    }
  }

  public static Answer.Reader<KeyRange.Key> keyPrinter(OutputStream out, JsonOption json) {
    return line -> {
      KeyRange.Key key = line.value();
      out.write(
          StandardOutput.line(
              json.isEnabled() ? line.json() : Name.display(key.key(), key.path())));
    };
  }
}
