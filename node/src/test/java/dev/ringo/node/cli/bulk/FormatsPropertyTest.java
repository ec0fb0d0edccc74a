package dev.ringo.node.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.gateway.data.JsonItem;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.entries.Entries;
import dev.ringo.node.output.Json;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random keys and values pass through each format unchanged, or the command says that they do not.
 */
@Tag("system")
final class FormatsPropertyTest {

  private static final int SAMPLES = 300;
  private static final long ARRIVAL = 1_700_000_000;
  private static final HexFormat HEX = HexFormat.of();

  /** Text that has a meaning in one of the formats. */
  private static final List<String> FRAGMENTS =
      List.of(
          "a",
          "A",
          " ",
          "\t",
          "\r",
          "\n",
          "\r\n",
          "\"",
          "'",
          ",",
          ";",
          "|",
          "\\",
          "/",
          ".",
          "..",
          "%",
          "%2F",
          "#",
          "#2",
          "+",
          "=1",
          "007",
          "1e3",
          "null",
          "sep=;",
          "ä",
          "a\u0308",
          "😀",
          "\uFEFF",
          "\uFFFD",
          "\u2028",
          "\u0085",
          "\u001A",
          "x".repeat(199));

  private final Random random = new Random(1);

  private enum Source {
    DOMAIN,
    BUCKET,
    TABLE
  }

  /** A file, and the options of the export that writes it. */
  private enum Format {
    DIRECTORY("files"),
    DIRECTORY_HISTORY("files", "--all-versions"),
    JSON("d.jsonl"),
    JSON_HISTORY("d.jsonl", "--all-versions"),
    CSV("d.csv"),
    TSV_HISTORY("d.tsv", "--all-versions"),
    PARQUET("d.parquet"),
    PARQUET_HISTORY("d.parquet", "--all-versions", "--binary"),
    CAT("d.jsonl");

    private final String file;
    private final String options;

    Format(String file, String... options) {
      this.file = file;
      this.options = String.join(" ", options);
    }

    boolean isBinary() {
      return !file.endsWith("sv") && this != PARQUET;
    }
  }

  /** The values in hex with their metadata, by their percent-encoded keys. */
  private final Map<String, List<String>> original = new HashMap<>();

  private final Map<String, List<String>> copied = new ConcurrentHashMap<>();
  private final Entries entries = new Entries();
  private final StringBuilder lines = new StringBuilder();
  private volatile boolean comparesMetadata;

  @AutoClose private final FakeGateway gateway = new FakeGateway();
  @TempDir private Path directory;

  @BeforeEach
  void acceptBatches() {
    FakeDomain.list(gateway, "c1");
    gateway.onOtherQuery("versions", 200, FakeDomain.NO_VERSIONS);
    FakeGateway.Answer batch =
        exchange -> {
          List<String> lines =
              new String(exchange.getRequestBody().readAllBytes(), UTF_8).lines().toList();
          FakeDomain.confirmMetadata(exchange);
          lines.stream()
              .map(line -> JsonItem.parse(line, "time"))
              .forEach(
                  it ->
                      add(
                          copied,
                          it.key(),
                          it.value(),
                          comparesMetadata ? it.metadata() : Metadata.NONE));
          FakeGateway.answer(
              exchange,
              200,
              Entries.utf8("[\"ok\",1]\n".repeat(lines.size()) + "{\"end\":true}\n"));
        };
    gateway.on("POST /mon/data/d?batch", batch);
    gateway.on("POST /mon/table/d?batch", batch);
  }

  private static void add(Map<String, List<String>> to, byte[] key, byte[] value) {
    add(to, key, value, Metadata.NONE);
  }

  private static void add(
      Map<String, List<String>> to, byte[] key, byte[] value, Metadata metadata) {
    to.computeIfAbsent(PercentEncoding.encode(key), k -> new ArrayList<>())
        .add(HEX.formatHex(value) + MetadataCodec.toJsonOfPut(metadata));
  }

  private Metadata metadata() {
    if (!comparesMetadata || random.nextInt(4) == 0) {
      return Metadata.NONE;
    }
    // The times are the first, one that looks like a year, that of the entry's id, and any.
    long[] times = {1, 2024, ARRIVAL, random.nextLong(1, ARRIVAL)};
    Metadata timed =
        Metadata.NONE.withTime(
            Optional.of(times[random.nextInt(times.length)]).filter(any -> random.nextBoolean()));
    String ascii = "a" + text(0).replaceAll("[^!-~]", "");
    return random.nextBoolean()
        ? timed
        : timed
            .withType("text/" + ascii)
            .withEncoding("br")
            .withDisposition(ascii)
            .withUser("by", text(0).replaceAll("\\p{Cc}", ""));
  }

  private String text(int minFragments) {
    return random
        .ints(random.nextInt(minFragments, 5), 0, FRAGMENTS.size())
        .mapToObj(FRAGMENTS::get)
        .collect(Collectors.joining());
  }

  private byte[] bytes(int min, boolean isBinary) {
    byte[] bytes = new byte[random.nextInt(min, 9)];
    random.nextBytes(bytes);
    return isBinary && random.nextBoolean() ? bytes : Entries.utf8(text(min));
  }

  private void generate(boolean isTable, boolean isBinary) {
    generate(isTable, isBinary, SAMPLES);
  }

  /** Generates entries, and the lines that list them. Keys of a domain repeat. */
  private void generate(boolean isTable, boolean isBinary, int count) {
    byte[] key = {};
    for (int i = 1; i <= count; i++) {
      key = i % 5 == 0 ? key : bytes(1, isBinary);
      byte[] value = bytes(0, isBinary);
      String path = PercentEncoding.encode(key);
      if (!isTable || !original.containsKey(path)) {
        Metadata metadata = metadata();
        EntryId id = new EntryId(ARRIVAL << 32 | i);
        add(original, key, value, metadata);
        entries.metadata(metadata).entry(id, key, value);
        String base64 = Base64.getEncoder().encodeToString(value);
        Map<String, Object> line =
            isTable
                ? Map.of("path", path, "version", i, "value", base64)
                : Map.of("path", path, "id", id.toString(), "next", "0:" + (i + 1));
        lines.append(Json.text(line) + "\n");
        gateway.on("GET /mon/table/d/" + path, 404, "{\"code\":\"no-such-key\"}");
      }
    }
    if (isTable) {
      gateway.on("GET /mon/table/d?size", 200, "{\"size\":1}");
      gateway.on("GET /mon/table/d", 200, lines + "{\"end\":true}\n");
      gateway.on("DELETE /mon/table/d/import", 412, "{\"code\":\"version-conflict\"}");
    }
  }

  private CommandRun run(String command, String file, String... options) {
    String path = directory.resolve(file).toString();
    return CommandRun.of(
        Stream.concat(Stream.of(command, "d", path, "--url", gateway.url()), Stream.of(options))
            .toArray(String[]::new));
  }

  private void serveEntries() {
    byte[] stream = entries.end("0:9").bytes();
    gateway.on("GET /mon/data/d?from=0:1", exchange -> FakeGateway.answer(exchange, 200, stream));
  }

  private CommandRun export(String file, String... options) {
    serveEntries();
    return run("export", file, options);
  }

  /** Lists the domain as a bucket in which some objects are deleted, and returns their keys. */
  private Set<String> serveBucket() {
    Set<String> deleted = new HashSet<>();
    StringBuilder markers = new StringBuilder();
    for (String path : new TreeSet<>(original.keySet())) {
      if (random.nextInt(4) == 0) {
        deleted.add(path);
        int index = SAMPLES + deleted.size();
        String id = new EntryId(ARRIVAL << 32 | index).toString();
        Map<String, Object> kind = Map.of("object", Map.of("kind", "MARKER"));
        markers.append(
            Json.text(Map.of("path", path, "id", id, "next", "0:" + (index + 1), "metadata", kind))
                + "\n");
      }
    }
    FakeDomain.list(gateway, "d", ",\"creation\":\"c1\",\"bucket\":true");
    gateway.on("GET /mon/data/d?versions&from=0:1", 200, lines + "{\"end\":true}\n");
    String putThroughS3 =
        lines.toString().replace("{", "{\"metadata\":{\"object\":{\"kind\":\"VALUE\"}},");
    gateway.on(
        "GET /mon/data/d?raw&versions&from=0:1", 200, putThroughS3 + markers + "{\"end\":true}\n");
    return deleted;
  }

  private CommandRun write(Format format, Source source) throws IOException {
    if (format != Format.CAT) {
      return export(
          format.file, format.options.isEmpty() ? new String[0] : format.options.split(" ", -1));
    }
    serveEntries();
    String command = (source == Source.TABLE ? "table " : "") + "cat d --url " + gateway.url();
    CommandRun run = CommandRun.of(command.split(" ", -1));
    Files.write(directory.resolve(format.file), run.bytes());
    return run;
  }

  private List<List<Object>> select(String columns) throws SQLException {
    String query = "select %s from '%s'".formatted(columns, directory.resolve("d.parquet"));
    List<List<Object>> rows = new ArrayList<>();
    try (Connection database = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = database.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      while (result.next()) {
        rows.add(Arrays.asList(result.getObject(1), result.getObject(2)));
      }
    }
    return rows;
  }

  static Stream<Arguments> formatsAndSources() {
    return Stream.of(Format.values())
        .flatMap(format -> Stream.of(Source.values()).map(source -> Arguments.of(format, source)));
  }

  @ParameterizedTest
  @MethodSource("formatsAndSources")
  void whatIsWrittenIsImportedUnchanged(Format format, Source source) throws IOException {
    boolean hasHistory = format.options.contains("--all-versions") || format == Format.CAT;
    comparesMetadata = source != Source.TABLE && !format.file.equals("files");
    generate(source == Source.TABLE, format.isBinary(), SAMPLES / 3);
    if (source == Source.BUCKET) {
      Set<String> deleted = serveBucket();
      original.keySet().removeIf(path -> !hasHistory && deleted.contains(path));
    }
    if (format == Format.DIRECTORY || (source == Source.BUCKET && !hasHistory)) {
      original.replaceAll((key, values) -> List.of(values.get(values.size() - 1)));
    }

    assertThat(write(format, source).err()).isEmpty();
    FakeDomain.list(gateway, "c2");
    CommandRun imported =
        run(
            "import",
            format.file,
            "--encoded=" + (format == Format.DIRECTORY_HISTORY),
            "--deleted=" + (hasHistory ? "store" : "fail"));

    assertThat(imported.err()).isEmpty();
    assertThat(imported.warnings()).doesNotContain("--encoded");
    assertThat(copied).containsExactlyInAnyOrderEntriesOf(original);
  }

  @Test
  void anImportThatKeepsTheEncodedNamesOfAnExportSaysSo() {
    entries.entry("a b", "1");
    export("files", "--all-versions");
    assertThat(run("import", "files").warnings()).contains("without --encoded");
  }

  @ParameterizedTest
  @ValueSource(strings = {"d.csv", "d.tsv", "d.parquet"})
  void textFormatsRefuseOtherBytes(String file) {
    generate(false, true);
    assertThat(export(file).err()).contains("is not valid UTF-8");
  }

  @ParameterizedTest
  @CsvSource({"d.csv, UTF-8", "d.csv, UTF-16LE", "d.jsonl, UTF-8", "d.jsonl, UTF-16BE"})
  void textIsImportedUnchanged(String file, String charset) throws IOException {
    boolean isCsv = file.endsWith(".csv");
    StringBuilder content = new StringBuilder(isCsv ? "\uFEFFid,a\r\n" : "\uFEFF");
    for (int i = 0; i < SAMPLES; i++) {
      String key = text(1);
      String value = text(0);
      String stored = isCsv ? Json.text(Json.object("id", key, "a", value)) : value;
      add(original, Entries.utf8(key), Entries.utf8(stored));
      content.append(
          isCsv ? quoted(key) + "," + quoted(value) : Json.text(Map.of("key", key, "text", value)));
      content.append(random.nextBoolean() ? "\n" : "\r\n");
    }
    Files.writeString(directory.resolve(file), content, Charset.forName(charset));
    CommandRun run = isCsv ? run("import", file, "--key-column=id") : run("import", file);
    assertThat(run.err()).isEmpty();
    assertThat(copied).containsExactlyInAnyOrderEntriesOf(original);
  }

  private static String quoted(String field) {
    return '"' + field.replace("\"", "\"\"") + '"';
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a\"b", "a\"\"b", "\"a\"b", "\"a\" ", " \"a\"", "\"a\"b\"c\"", "\"a", "a\""})
  void aFieldWithStrayQuotesIsKeptOrRefused(String field) throws IOException {
    Files.writeString(directory.resolve("d.csv"), "key,value\nk," + field + "\n");
    if (run("import", "d.csv").code() == 0) {
      add(original, Entries.utf8("k"), Entries.utf8(field));
    }
    assertThat(copied).isEqualTo(original);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ada", "some text", "hi", "YQ==YQ=="})
  void textThatOnlyResemblesBase64IsRefused(String value) throws IOException {
    Files.writeString(directory.resolve("d.jsonl"), Json.text(Map.of("key", "k", "value", value)));
    assertThat(run("import", "d.jsonl").err()).containsPattern("'value' (may|must) be base64");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void parquetHasTheBytesOfKeysAndValues(boolean isTable, boolean isBinary) throws SQLException {
    generate(isTable, isBinary);
    assertThat(export("d.parquet", "--binary=" + isBinary).err()).isEmpty();
    for (List<Object> row : select("hex(key), hex(value)")) {
      add(copied, HEX.parseHex((String) row.get(0)), HEX.parseHex((String) row.get(1)));
    }
    assertThat(copied).containsExactlyInAnyOrderEntriesOf(original);
  }

  /** A JSON value, and its cell for each column type that can hold it. */
  private record Field(String json, Map<String, Object> cells) {

    static Field onlyText(String json) {
      return new Field(json, Map.of("text", json));
    }

    static Field of(String json, String type, Object cell) {
      return new Field(json, Map.of("text", json, type, cell));
    }
  }

  private Stream<Field> fields() {
    String text = text(0);
    long small = random.nextInt();
    // Above 2^53, doubles are even.
    long odd = random.nextLong(1L << 53, 10_000_000_000_000_000L) | 1;
    double real = Math.scalb(random.nextGaussian(), random.nextInt(-1000, 1000));
    String price = small + "." + random.nextInt(10) + "0";
    boolean truth = random.nextBoolean();
    return Stream.of(
        new Field(Json.text(text), Map.of("text", text)),
        new Field("\"" + small + "\"", Map.of("text", "" + small)),
        new Field("\"\\ud800" + small + "\"", Map.of()),
        new Field("" + small, Map.of("text", "" + small, "long", small, "double", (double) small)),
        Field.of("" + odd, "long", odd),
        Field.of("" + real, "double", real),
        Field.of(price, "double", Double.valueOf(price)),
        Field.of("" + truth, "boolean", truth),
        Field.onlyText(new BigInteger(90, random).setBit(90).setBit(0).toString()),
        Field.onlyText(price + "000000000000000000001"),
        Field.onlyText(odd + (truth ? "e400" : "e-400")),
        Field.onlyText("[ " + price + ", " + Json.text(text) + "]"),
        Field.onlyText("{\"b\": {\"c\":1e400}, \"a\":" + price + " }"),
        new Field(small + ",\"f\":1", Map.of()),
        new Field(small + "}} {\"o\":{\"f\":1", Map.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "long", "double", "boolean"})
  void aParquetCellIsExactOrReportedAsNull(String type) throws SQLException {
    List<Object> expected = new ArrayList<>();
    for (Field field : Stream.generate(this::fields).limit(SAMPLES).flatMap(it -> it).toList()) {
      entries.entry("k", "{\"o\": {\"f\": " + field.json() + "}}");
      expected.add(field.cells().get(type));
    }
    entries.entry("k", "{\"o\":{\"f\":\"ä\"}}".getBytes(StandardCharsets.ISO_8859_1));
    expected.add(null);

    CommandRun run = export("d.parquet", "--columns", "o.f:" + type, "--allow-nulls");
    assertThat(select("key, \"o.f\"").stream().map(row -> row.get(1)).toList()).isEqualTo(expected);
    assertThat(run.warnings())
        .contains("null in " + Collections.frequency(expected, null) + " places");
  }
}
