package dev.ringo.node.cli.bulk;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.entries.Entries;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.output.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * CSV files from spreadsheets. Each is stored as its author meant it, or refused with the reason.
 */
final class CsvFilesTest {

  private static final String ZURICH = "id;name\r\n2;Zürich\r\n";
  private static final String STORED = "2={\"id\":\"2\",\"name\":\"Zürich\"}";

  @AutoClose private final FakeGateway gateway = new FakeGateway();
  private final FakeDomain domain = new FakeDomain(gateway);

  @TempDir private Path directory;

  private CommandRun run(String name, byte[] content, String... more) throws IOException {
    Path file = Files.write(directory.resolve(name), content);
    String[] arguments = {
      "import", "d", file.toString(), "--duplicates=store", "--url", gateway.url()
    };
    return CommandRun.of(
        Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new));
  }

  private CommandRun run(String content, String... more) throws IOException {
    return run("a.csv", content.getBytes(StandardCharsets.UTF_8), more);
  }

  private static byte[] marked(String text, Charset encoding) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes("\ufeff".getBytes(encoding));
    bytes.writeBytes(text.getBytes(encoding));
    return bytes.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkTellsTheEncodingAndIsNoPartOfAName(String encoding) throws IOException {
    byte[] content = marked(ZURICH, Charset.forName(encoding));
    assertThat(run("a.csv", content, "--key-column", "id").err()).isEmpty();
    assertThat(domain.stored()).containsExactly(STORED);
  }

  @Test
  void linesOfJsonMayHaveAByteOrderMarkToo() throws IOException {
    String line = "{\"key\":\"ä\",\"text\":\"1\"}\n";
    assertThat(run("a.jsonl", marked(line, StandardCharsets.UTF_16LE)).err()).isEmpty();
    assertThat(domain.stored()).containsExactly("%C3%A4=1");
  }

  @Test
  void anotherEncodingHasToBeNamedAndNoRowIsStoredTwice() throws IOException {
    String rows =
        "id;name\n" + IntStream.range(3, 400).mapToObj(i -> i + ";Ada\n").collect(joining());
    assertThat(run(rows).code()).isZero();
    byte[] latin = (rows + "2;Zürich\n").getBytes(StandardCharsets.ISO_8859_1);
    CommandRun refused = run("a.csv", latin);
    assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err())
        .containsPattern("line 3\\d\\d or one soon after it is not valid UTF-8; .* --encoding");
    assertThat(run("a.csv", latin, "--encoding", "windows-1252").out())
        .isEqualTo("imported: 1 items, 398 in total\n");
    assertThat(domain.stored()).hasSize(398).doesNotHaveDuplicates().endsWith(STORED);
  }

  @Test
  void otherBytesAreNeverAltered() throws IOException {
    byte[] unmarked = ZURICH.getBytes(StandardCharsets.UTF_16LE);
    assertThat(run("a.csv", unmarked).err()).contains("is not valid UTF-8", "--encoding");
    assertThat(run("a.csv", "id\n1".getBytes(StandardCharsets.UTF_16LE)).err())
        .contains("line 1 has a NUL character", "--encoding");
    assertThat(run("a.csv", unmarked, "--encoding", "UTF-16LE").code()).isZero();
    byte[] json = "{\"key\":\"ü\",\"text\":\"1\"}".getBytes(StandardCharsets.ISO_8859_1);
    assertThat(run("b.jsonl", json).err()).contains("is not valid UTF-8");
    byte[] undefined = {'i', 'd', '\n', '1', '\n', (byte) 0x81, '\n'};
    assertThat(run("c.csv", undefined, "--encoding", "windows-1252").err())
        .contains("is not valid windows-1252");
    assertThat(run("d.csv", undefined, "--encoding", "latin").err())
        .contains("--encoding latin: unknown encoding");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "id,name,name_3,Alice,Smith | line 1: two columns are called 'name': rename one of them",
        "1,Ada_2,Bob                | line 1: '1' looks like data",
        "Ada,36_Bob,41              | line 1: '36' looks like data",
        "Ada,a@example.org_Bob,b    | or confirm these names with --key-column 'Ada'",
        "2026-12-01,5_2026-12-02,6  | line 1: '2026-12-01' looks like data",
        "a@example.org_b@example.org | line 1: 'a@example.org' looks like data",
        "id,,name_3,x,Alice         | line 1: column 2 has no name",
        "id,name,_3,Alice,Smith     | line 2: it has 3 fields, and there are 2 columns",
        "key,value,Value_a,1,2      | the columns 2 ('value') and 3 ('Value') both match 'value'",
        "id,Key_1,a                 | the key may be the first column, 'id', or 'Key'",
        "Report__id;name_1;Ada      | line 3: it contains semicolons, but the first row names only",
        "id,name_1,a_id,name_2,b    | line 3: it repeats the names of the columns",
        "Date,May__key,value_a,1    | line 3: it has the names of columns",
        "id,name_1,\"a_2,b_3,c_     | line 2: it has a quote that is not closed",
        "id, name_1, \"a_2, b_      | line 2: it has a quote that is not closed",
        "id, name_1, \"a\"b_        | line 2: Unexpected character after closing quote",
        "id,name_3                  | line 2: it has 1 fields, and there are 2 columns",
        "id,name_3,a,b              | line 2: it has 3 fields, and there are 2 columns",
        "id,name_3,a_,b             | line 3: its key, in the column id, is empty",
        "id,name_3,\"a              | line 2: it has a quote that is not closed",
        "id,name_3,\"a\"b           | line 2: Unexpected character after closing quote",
        "id,name^_1,\"a^b_c\"^_^_3  | line 5: it has 1 fields",
        "a,b;c_1,2;3                | the first line contains commas and semicolons; choose the separator",
      })
  void whatWouldBeLostIsRefused(String content, String explanation) throws IOException {
    CommandRun run = run(content.strip().replace('_', '\n').replace('^', '\r'));
    assertThat(run.code()).isNotZero();
    assertThat(run.err()).contains(explanation);
  }

  @Test
  void aFirstRowThatMayBeDataIsNotTakenForNamesInSilence() throws IOException {
    CommandRun run = run("Ada,London\nBob,Paris\n");
    assertThat(run.code()).isZero();
    assertThat(run.err()).contains("its first row is taken for the names", "--key-column 'Ada'");
  }

  @Test
  void aNamedKeyColumnConfirmsTheFirstRow() throws IOException {
    assertThat(run("land,2026\nfi,5\n", "--key-column", "land").err()).isEmpty();
    assertThat(run("b.csv", "key,2026\nse,9\n".getBytes(StandardCharsets.UTF_8)).err()).isEmpty();
    assertThat(domain.stored()).hasSize(2);
  }

  /** Only that row is stored again, not the entire file. */
  @Test
  void aRowMayBeIncompleteWhenAFileThatGrowsIsRead() throws IOException {
    assertThat(run("key,value\n1,a\n2,b").code()).isZero();
    assertThat(run("key,value\n1,a\n2,bb\n3,c").out()).isEqualTo("imported: 2 items, 3 in total\n");
    assertThat(domain.stored()).containsExactly("1=a", "2=b", "2=bb", "3=c");
    assertThat(run("key,value\n1,a\n2,bb\n3,c\n").out())
        .isEqualTo("imported: 0 items, 3 in total\n");
  }

  @Test
  void aColumnThatIsNotUsedNeedsNoNameOfItsOwn() throws IOException {
    assertThat(run("id,x,x,\n1,2,3,\n", "--value-column", "id").code()).isZero();
    assertThat(domain.stored()).containsExactly("1=1");
  }

  @Test
  void theFirstLineTellsTheDelimiter() throws IOException {
    List<String> files =
        List.of(
            "k;v\n1;a,b", "k|v\n1|a,b", "k\tv\n1\ta,b", "sep=;\r\nk;v\n1;a,b", "k,v\n1,\"a,b\"");
    for (int i = 0; i < files.size(); i++) {
      byte[] content = files.get(i).getBytes(StandardCharsets.UTF_8);
      assertThat(run(i + ".csv", content, "--key-column=k", "--value-column=v").err()).isEmpty();
    }
    assertThat(domain.stored()).containsExactly("1=a,b", "1=a,b", "1=a,b", "1=a,b", "1=a,b");
    assertThat(run("x.tsv", "a,b\tc\n1\t2".getBytes(StandardCharsets.UTF_8)).code()).isZero();
    assertThat(domain.stored()).endsWith("1={\"a,b\":\"1\",\"c\":\"2\"}");
  }

  private CommandRun runTsv(String content, String... more) throws IOException {
    return run("a.tsv", content.getBytes(StandardCharsets.UTF_8), more);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "value,key\n1,a\n\"2,3\",b",
        "Key,VALUE\na,1\nb,\"2,3\"",
        " value ;\u00a0key\n1;a\n2,3;b",
        "key, value\na, 1\nb, \"2,3\"",
        "key, value\na,1\nb,\"2,3\"",
        "key,value,\na,1,\nb,\"2,3\"",
        "key,value\na,1,\nb,\"2,3\",,",
        "\n;\nkey;value\n\na;1\n;\n  \n;;;\nb;2,3\n;\n",
        "sep=;;\rkey;value\ra;1\rb;2,3\r",
        "Ringo Metadata,value,key\n,1,a\n,\"2,3\",b"
      })
  void keysAndValuesAreFoundHoweverTheFileIsSaved(String content) throws IOException {
    assertThat(run(content).err()).isEmpty();
    assertThat(domain.stored()).containsExactly("a=1", "b=2,3");
  }

  @Test
  void optionsNameColumnsInAnyCaseAndSpacing() throws IOException {
    String rows = "Sent At,Full Name ,USER_ID\n2024-05-02T07:30:00Z,Ada,1\n";
    assertThat(
            run(rows, "--key-column=user id", "--value-column=fullname", "--time-field=sent_at")
                .err())
        .isEmpty();
    assertThat(domain.stored()).containsExactly("1=Ada");
  }

  @Test
  void onlyTheExactNameChoosesAmongSimilarOnes() throws IOException {
    assertThat(run("id,ID\n1,2", "--key-column=Id").err()).contains("1 ('id') and 2 ('ID') both");
    assertThat(run("id,ID\n1,2", "--key-column=ID", "--value-column=id").err()).isEmpty();
    assertThat(domain.stored()).containsExactly("2=1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"Hi\" she said", "\"open", "\"a\" or \"b\"", "\""})
  void aCellOfTsvMayBeginWithAQuote(String cell) throws IOException {
    assertThat(runTsv("key\tvalue\na\t\"x\"\nb\t" + cell + "\n\nc\t3\n").err()).isEmpty();
    assertThat(domain.stored()).containsExactly("a=\"x\"", "b=" + cell, "c=3");
  }

  @Test
  void theQuotesOfExcelsTsvAreRemoved() throws IOException {
    assertThat(runTsv("key\tvalue\r\na\t\"\"\"Hi\"\"\"\r\nb\t\"1\n2\"\r\nc\t\"x\ty\"\r\n").err())
        .isEmpty();
    assertThat(domain.stored()).containsExactly("a=\"Hi\"", "b=1\n2", "c=x\ty");
  }

  @Test
  void aTruncatedTsvFromExcelIsNotTakenForPlainText() throws IOException {
    assertThat(runTsv("key\tvalue\na\t\"\"\"Hi\"\"\"\nb\t\"1").err())
        .contains("line 3: it has a quote that is not closed");
    assertThat(domain.stored()).containsExactly("a=\"Hi\"");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theUserDecidesWhetherAQuoteJoinsRowsOfTsv(boolean isQuoted) throws IOException {
    String rows = "key\tvalue\na\t\"1\nb\t2\"\n";
    assertThat(runTsv(rows).err()).contains("line 2: a quote joins 2 lines", "--quoted=false");
    assertThat(runTsv(rows, "--quoted=" + isQuoted).err()).isEmpty();
    assertThat(domain.stored())
        .isEqualTo(isQuoted ? List.of("a=1\nb\t2") : List.of("a=\"1", "b=2\""));
  }

  @Test
  void aTsvFileWithAnotherSeparatorIsNotOneColumn() throws IOException {
    assertThat(runTsv("key,value\na,1\n").err()).contains("line 1: it contains commas");
    assertThat(runTsv("sep=,\nkey,value\na,1\n").err()).isEmpty();
    assertThat(domain.stored()).containsExactly("a=1");
  }

  /** The state covers two rows, with the line numbers and digests that 0.3.0 gives them. */
  @Test
  void anImportOfTheLastReleaseIsContinued() throws IOException {
    Path file = directory.resolve("a.csv");
    String state =
        """
        {"domain":"d","creation":"c1","source":%s,"id":"i","items":2,\
        "form":"csv, parted by ';', key: id, value: the row","position":{"read":2,"last":"line 6",\
        "before":"55373f1e3b0089d40262d10054fa8b76","digest":"41532c382d8b2e92516c6446f92ca7b4"}}
        """;
    Files.writeString(
        directory.resolve("a.csv.ringo-import"), state.formatted(Json.text(file.toString())));
    assertThat(run("sep=;\r\nid;Name \r\n\r\n1;\"a\rb\r\nc\"\r\n2;'d\r\n3;e\r\n").out())
        .isEqualTo("imported: 1 items, 3 in total\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"key,value\n'a,'=1", "key,value,ringo_metadata\n'a,'=1,"})
  void otherFilesKeepTheirApostrophes(String content) throws IOException {
    assertThat(run(content).err()).isEmpty();
    assertThat(domain.stored()).containsExactly("%27a='=1");
  }

  private CommandRun export(Path file, String from, Entries entries) {
    gateway.on(
        "GET /mon/data/d?from=" + from,
        exchange -> FakeGateway.answer(exchange, 200, entries.end("0:9").bytes()));
    return CommandRun.of("export", "d", file.toString(), "--url", gateway.url());
  }

  /** Exports texts as keys and as values, checks their import, and returns the exported rows. */
  private List<String> exportAndImport(String name, List<String> texts) throws IOException {
    Entries entries = new Entries();
    texts.forEach(text -> entries.entry(text, text));
    Path file = directory.resolve(name);
    assertThat(export(file, "0:1", entries).err()).isEmpty();
    assertThat(run(name, Files.readAllBytes(file)).err()).isEmpty();
    assertThat(domain.stored())
        .isEqualTo(
            texts.stream()
                .map(text -> PercentEncoding.encode(Entries.utf8(text)) + "=" + text)
                .toList());
    return Files.readAllLines(file).stream().skip(1).toList();
  }

  @Test
  void textThatASpreadsheetWouldChangeIsEscaped() throws IOException {
    List<String> texts =
        List.of(
            "=1+1",
            "+2",
            "-2+3",
            "-",
            "@A1",
            " =1",
            "＝1",
            "'a",
            "''",
            "007",
            "1234567890123456",
            "1/2",
            "2026-05-01",
            "5%",
            "12e345");
    assertThat(exportAndImport("a.csv", texts))
        .isEqualTo(texts.stream().map("'%1$s,'%1$s,,"::formatted).toList());
  }

  @Test
  void numbersAndOtherTextAreNotEscaped() throws IOException {
    List<String> texts =
        List.of("-5", "-1.5e3", "0", "0.30000000000000004", "-.5", "a=b", "it's", "2026/a.jpg");
    assertThat(exportAndImport("a.csv", texts))
        .isEqualTo(texts.stream().map("%1$s,%1$s,,"::formatted).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.csv", "a.tsv"})
  void oddTextSurvivesAnExport(String name) throws IOException {
    List<String> texts =
        List.of("", " ", "\ufeffa", "\t=1", "\r=1", "\n", "\"a", "\t\t\t\n\t\t\t", "a;=1", "#");
    assertThat(exportAndImport(name, texts)).anyMatch(row -> row.startsWith("\"a;=1\""));
  }

  @Test
  void anExportKeepsMetadataAndEventTimes() throws IOException {
    Metadata metadata = Metadata.NONE.withType("text/plain").withTime(Optional.of(1_400_000_000L));
    Path file = directory.resolve("a.csv");
    assertThat(export(file, "0:1", new Entries().metadata(metadata).entry("k", "v")).err())
        .isEmpty();
    assertThat(run("a.csv", Files.readAllBytes(file)).err()).isEmpty();
    assertThat(domain.metadata())
        .containsExactly(Map.of("type", "text/plain", "time", "1400000000"));
  }

  /** An export of 0.3.0 has no escapes, so an import would keep those of added rows. */
  @Test
  void anExportWithOtherColumnsIsNotContinued() throws IOException {
    Path file = directory.resolve("a.csv");
    String older = "key,value,ringo_metadata\na,1,\n";
    Files.writeString(file, older);
    Files.writeString(
        directory.resolve("a.csv.ringo-export"),
        """
        {"domain":"d","creation":"c1","from":"0:9","target":"a.csv","entries":1,"bytes":%d,"newest":false}
        """
            .formatted(older.length()));
    assertThat(export(file, "0:9", new Entries().entry("b", "=1")).err())
        .contains("does not have the columns key, value, ringo_metadata, ringo_time");
    assertThat(file).hasContent(older);
  }
}
