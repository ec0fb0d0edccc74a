package dev.ringo.node.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.entries.Entries;
import dev.ringo.node.entries.EntryStream;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.files.PlainNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class ImportCommandTest {

  private static final String LINES =
      IntStream.range(0, 5)
          .mapToObj(i -> "{\"key\":\"k" + i + "\",\"text\":\"v" + i + "\"}\n")
          .reduce("", String::concat);
  private static final List<String> ALL = List.of("k0=v0", "k1=v1", "k2=v2", "k3=v3", "k4=v4");

  @AutoClose private final FakeGateway gateway = new FakeGateway();
  private final FakeDomain domain = new FakeDomain(gateway);

  @TempDir private Path directory;

  private CommandRun run(Path source, String... more) {
    String[] arguments = {"import", "d", source.toString(), "--url", gateway.url()};
    return CommandRun.of(
        Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new));
  }

  private Path file(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  @Test
  void filesBelowADirectoryHaveTheirPathsAsKeys() throws IOException {
    file("in/b", "2");
    file("in/a/x y", "1");
    Files.write(directory.resolve("in/large.bin"), new byte[EntryStream.MAX_IN_MEMORY + 1]);
    CommandRun run = run(directory.resolve("in"));
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).isEqualTo("imported: 3 items, 3 in total\n");
    assertThat(domain.stored())
        .containsExactlyInAnyOrder("a%2Fx%20y=1", "b=2", "large.bin=262145 bytes");
  }

  @Test
  void keysAreDeclaredUnusedUnlessAnAttemptOrARunMayHaveUsedThem() throws IOException {
    Path source = file("in.jsonl", LINES);
    domain.breakAfter(1);
    domain.refuse(key -> key.equals("k4") ? "value-too-large" : "");
    assertThat(run(source).code()).isEqualTo(ExitCode.FAILED);
    domain.refuse(key -> "");
    assertThat(run(source).code()).isZero();
    Files.writeString(source, LINES + "{\"key\":\"k5\",\"text\":\"new\"}\n");
    assertThat(run(source).code()).isZero();
    assertThat(domain.unusedKeyHeaders()).containsExactly("true", "false", "false", "true");
  }

  @ParameterizedTest
  @CsvSource({
    "../in2, to a directory",
    "sub, to a directory",
    "., to a directory",
    "../in2/b, that leads out of",
    "../chain, that leads out of",
    "../parent/b, that leads out of",
    "missing, whose target cannot be reached",
    "link, whose target cannot be reached",
    "/dev/null, to a special file"
  })
  void aLinkToAnythingButAFileOfTheTreeFailsUnlessItIsSkipped(String target, String reason)
      throws IOException {
    file("in/sub/a", "1");
    Files.createSymbolicLink(directory.resolve("chain"), file("in2/b", "2"));
    Files.createSymbolicLink(directory.resolve("parent"), directory.resolve("in2"));
    Path link = Files.createSymbolicLink(directory.resolve("in/link"), Path.of(target));
    CommandRun run = run(link.getParent(), "--skip-special");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.warnings()).contains(link + " is a link " + reason, "--skip-links");
    CommandRun skipping = run(link.getParent(), "--skip-links");
    assertThat(skipping.code()).isZero();
    assertThat(skipping.warnings()).contains("skipped: " + link);
    assertThat(domain.stored()).containsOnly("sub%2Fa=1");
  }

  @Test
  void linksToTheTreeAndToItsFilesAreFollowed() throws IOException {
    Files.createSymbolicLink(directory.resolve("in-link"), file("in/a", "1").getParent());
    Files.createSymbolicLink(directory.resolve("in/b"), Path.of("a"));
    Files.createSymbolicLink(directory.resolve("in/c"), directory.resolve("in-link/b"));
    assertThat(run(directory.resolve("in-link")).code()).isZero();
    assertThat(domain.stored()).containsExactlyInAnyOrder("a=1", "b=1", "c=1");
  }

  @Test
  void aLaterValueCannotLeadOutOfTheTree() throws IOException {
    Path in = file("in/a", "1").getParent();
    Files.createSymbolicLink(in.resolve("a#2"), file("outside", "2"));
    assertThat(run(in, "--encoded").code()).isEqualTo(ExitCode.FAILED);
    assertThat(domain.stored()).containsExactly("a=1");
  }

  @Test
  void aSpecialFileFailsUnlessItIsSkipped() throws Exception {
    Path in = file("in/a", "1").getParent();
    assertThat(new ProcessBuilder("mkfifo", in + "/pipe").start().waitFor()).isZero();
    CommandRun run = run(in, "--skip-links");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.warnings()).contains(in + "/pipe is a pipe");
    assertThat(run(in, "--skip-special").code()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "--json, c, %escaped/c, has the same key",
    "--json, %escaped/%25part0, %part0, has the same key",
    "--encoded, a%20b, a b, has the same key",
    "--encoded, a/b, a%2Fb, has the same key",
    "--encoded, %61b, a%62, has the same key",
    "--encoded, a, a#draft, is not a name"
  })
  void ofTwoNamesForOneKeyOnlyOneIsStored(String option, String kept, String other, String reason)
      throws IOException {
    file("in/" + kept, "kept");
    Path refused = file("in/" + other, "other");
    CommandRun run = run(directory.resolve("in"), option);
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.warnings()).contains(refused + " " + reason);
    assertThat(domain.stored()).singleElement().asString().endsWith("=kept");
  }

  @Test
  void aHistoryThatTheDestinationDoesNotKeepFails() throws IOException {
    domain.disableVersioning();
    FakeDomain.list(gateway, "d", ",\"bucket\":true");
    file("in/a", "1");
    CommandRun run = run(file("in/a#2", "2").getParent(), "--encoded");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.warnings()).contains("has 2 values, but d keeps only the last");
    assertThat(domain.stored()).containsExactly("a=2");
  }

  private String warningsOf(Path source, String counts) {
    CommandRun run = run(source);
    assertThat(run.out()).isEqualTo("imported: " + counts + " in total\n");
    return run.warnings();
  }

  /** The first of several unanswered attempts decides whether its idempotency keys have expired. */
  @Test
  void aLateResumeStoresNothingTwice() throws IOException {
    Path source = file("in.jsonl", LINES);
    domain.refuse(key -> key.equals("k1") ? "value-too-large" : "");
    assertThat(run(source).code()).isEqualTo(ExitCode.FAILED);
    domain.refuse(key -> "");
    domain.expireIdempotencyKeys();
    Path state = directory.resolve("in.jsonl.ringo-import");
    String attempts = "\n{\"sent\":1}\n{\"sent\":" + System.currentTimeMillis() / 1000 + "}\n";
    Files.writeString(state, Files.readAllLines(state).get(0) + attempts);

    assertThat(run(source).err()).contains("line 1 is already in d", "too long ago");
    CommandRun resumed = run(source, "--duplicates", "skip");
    assertThat(resumed.out()).isEqualTo("imported: 1 items, 5 in total\n");
    assertThat(resumed.warnings()).contains("skipped 4 items");
    assertThat(domain.stored()).containsExactlyInAnyOrderElementsOf(ALL);
  }

  @Test
  void aLostStateFileStoresNothingTwice() throws IOException {
    Path source = file("in.jsonl", LINES);
    assertThat(run(source).code()).isZero();
    Files.delete(directory.resolve("in.jsonl.ringo-import"));
    Files.writeString(source, LINES + "{\"key\":\"k0\",\"text\":\"new\"}\n");

    assertThat(run(source).err()).contains("line 1 is already in d", "no state file");
    assertThat(run(source, "--duplicates=skip").out()).isEqualTo("imported: 1 items, 6 in total\n");
    assertThat(run(source).out()).isEqualTo("imported: 0 items, 6 in total\n");
    assertThat(domain.stored()).hasSize(6).endsWith("k0=new");
  }

  @Test
  void skippingDuplicatesEndsWithTheLastValueInABucketWithoutVersioning() throws IOException {
    domain.disableVersioning();
    String rows = "key,value\nk,old\nk,new\n";
    assertThat(run(file("a.csv", rows)).code()).isZero();
    assertThat(run(file("b.csv", rows), "--duplicates=skip").code()).isZero();
    assertThat(domain.stored()).containsExactly("k=new");
  }

  @Test
  void aLostStateFileIsNoticedAlthoughTheFirstItemIsNew() throws IOException {
    assertThat(run(file("old.jsonl", LINES)).code()).isZero();
    for (Path source :
        List.of(
            file("a.jsonl", LINES.replace("k0", "a")),
            file("a.csv", "key,value\na,new\nk4,v4\n"))) {
      assertThat(run(source).err()).contains("is already in d", "no state file");
    }
    assertThat(domain.stored()).isEqualTo(ALL);
    assertThat(warningsOf(file("b.csv", "key,value\na,1\na,1\n"), "2 items, 2")).isEmpty();
  }

  @Test
  void anImportThatLooksUpOnlySomeItemsSaysSo() throws IOException {
    assertThat(run(file("old.jsonl", LINES)).code()).isZero();
    assertThat(warningsOf(newRowsAndAnOldOne("a", 1001), "1002 items, 1002"))
        .contains("others may be stored twice");
    assertThat(run(newRowsAndAnOldOne("b", 501), "--duplicates=skip").warnings())
        .contains("skipped 1 items");
  }

  private Path newRowsAndAnOldOne(String name, int count) throws IOException {
    StringBuilder rows = new StringBuilder("key,value\n");
    for (int i = 0; i < count; i++) {
      rows.append(name).append(i).append(",v\n");
    }
    return file(name + ".csv", rows + "k4,v4\n");
  }

  @Test
  void duplicatesCannotBeSkippedInANoindexDomain() throws IOException {
    FakeDomain.list(gateway, "d", ",\"noindex\":true");
    Path source = file("in.jsonl", LINES);
    assertThat(run(source, "--duplicates=skip").err()).contains("cannot check whether", "noindex");
    assertThat(domain.stored()).isEmpty();
    assertThat(warningsOf(source, "5 items, 5")).contains("cannot check whether");
  }

  @Test
  void aFirstImportNeedsNoPermissionToRead() throws IOException {
    gateway.on("GET /mon/data/d?keys&limit=1", 403, "{\"code\":\"forbidden\"}");
    gateway.on("GET /mon/data/d/k0?versions", 403, "{\"code\":\"forbidden\",\"message\":\"No.\"}");
    assertThat(warningsOf(file("in.jsonl", LINES), "5 items, 5")).contains("cannot check whether");
  }

  @ParameterizedTest
  @CsvSource({"false, 2", "true, 5"})
  void aRetryKeepsTheOrderOfAKeysValues(boolean isOldGateway, int requests) throws IOException {
    if (isOldGateway) {
      domain.refuseOrderedBatches();
    }
    Iterator<String> codes = List.of("", "busy").iterator();
    domain.refuse(key -> codes.hasNext() ? codes.next() : "");
    assertThat(run(file("a.csv", "key,value\nk,1\nk,2\nk,3\n")).code()).isZero();
    assertThat(domain.stored()).containsExactly("k=1", "k=2", "k=3");
    assertThat(domain.unusedKeyHeaders()).hasSize(requests);
  }

  @Test
  void aFailedImportOfRepeatedKeysNamesItsCauseAndResumesInOrder() throws IOException {
    List<String> rows =
        IntStream.range(0, 4500).mapToObj(i -> (i == 2500 ? "x" : "k" + i % 10) + "=" + i).toList();
    Path file = file("a.csv", "key,value\n" + String.join("\n", rows).replace('=', ','));
    domain.refuse(key -> key.equals("x") ? "value-too-large" : "");
    assertThat(run(file).err()).contains("line 2502: Refused.");
    assertThat(domain.stored()).isEqualTo(rows.subList(0, 2500));

    domain.refuse(key -> "");
    domain.expireIdempotencyKeys();
    assertThat(run(file).out()).isEqualTo("imported: 2000 items, 4500 in total\n");
    assertThat(domain.stored()).isEqualTo(rows);
    assertThat(domain.unusedKeyHeaders()).as("requests").hasSize(3);
  }

  @Test
  void namesThatAnExportGaveAreDecodedAndValuesStayInOrder() throws IOException {
    file("in/a%20b#10", "3");
    file("in/a%20b#9", "2");
    file("in/a%20b", "1");
    assertThat(run(directory.resolve("in"), "--encoded").code()).isZero();
    assertThat(domain.stored()).containsExactly("a%20b=1", "a%20b=2", "a%20b=3");
  }

  @Test
  void linesMayHaveTextOrBase64AndKeysOrPaths() throws IOException {
    Path file =
        file(
            "a.jsonl",
            """
            {"key":"ä","text":"1"}

            {"key":"\\u0000","path":"%00","id":"6B0274E8C718CE0D","value":"Mg=="}
            {"path":"ä%FF","text":"3"}\
            """);
    assertThat(run(file).out()).isEqualTo("imported: 3 items, 3 in total\n");
    assertThat(domain.stored()).containsExactly("%C3%A4=1", "%00=2", "%C3%A4%FF=3");
  }

  @Test
  void anImportIntoANewClusterDoesNotContinueFromTheLastOne() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    domain.clear();
    FakeDomain.list(gateway, "c2");
    CommandRun again = run(file);
    assertThat(again.out()).isEqualTo("imported: 5 items, 5 in total\n");
    assertThat(again.err()).contains("no longer in d, which is empty");
    assertThat(domain.stored()).isEqualTo(ALL);
  }

  @Test
  void valuesThatExpiredOrWereErasedAreNotImportedAgain() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    domain.clear();
    assertThat(run(file).out()).isEqualTo("imported: 0 items, 5 in total\n");
  }

  @Test
  void anImportIntoALaterDomainOfTheNameFailsRatherThanOmitItems() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).err()).isEmpty();
    FakeDomain.list(gateway, "c2");
    CommandRun again = run(file);
    assertThat(again.code()).isEqualTo(ExitCode.FAILED);
    assertThat(again.err()).contains("d was recreated since the last import", "--duplicates skip");
  }

  @Test
  void aLineWithABlobIsPutByItself() throws IOException {
    String value = "x".repeat(EntryStream.MAX_IN_MEMORY + 1);
    Path file = file("a.jsonl", LINES + "{\"key\":\"large.bin\",\"text\":\"" + value + "\"}\n");
    assertThat(run(file).out()).isEqualTo("imported: 6 items, 6 in total\n");
    assertThat(domain.stored()).hasSize(6).endsWith("large.bin=262145 bytes");
  }

  @Test
  void halfOfASurrogatePairIsRefused() throws IOException {
    CommandRun run = run(file("a.jsonl", LINES + "{\"key\":\"\\ud800\",\"text\":\"1\"}\n"));
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("line 6: an unpaired surrogate cannot be encoded");
    assertThat(domain.stored()).isEqualTo(ALL);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      value = {
        "[1] ; expected a JSON object, like {\"key\":",
        "{ ; it is not valid JSON at line 7: Unexpected end-of-input",
        "{\"key\":\"x\",\"text\":1} ; 'text' must be a string",
        "{\"key\":null,\"text\":\"1\"} ; 'key' must be a string",
        "{\"key\":\"x\",\"text\":\"1\",\"value\":\"Mg==\"} ; 'value' and 'text' cannot be combined",
        "{\"key\":\"x\",\"key\":\"y\",\"text\":\"1\"} ; it contains 'key' twice",
        "{\"path\":\"x\",\"value\":\"%%=\"} ; 'value' must be base64: use 'text' for plain text",
        "{\"path\":\"%x\",\"text\":\"1\"} ; in 'path', '%' must be followed by two hex digits",
        "{\"path\":\"\\ud800\",\"text\":\"1\"} ; an unpaired surrogate cannot be encoded",
        "{\"entry\":\"A\",\"time\":1,\"key\":\"x\",\"value\":\"test\"} ; 'value' may be base64 or text",
      })
  void aMalformedLineIsExplained(String line, String explanation) throws IOException {
    CommandRun run = run(file("a.jsonl", LINES + line + "\n"));
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("line 6: " + explanation);
    assertThat(domain.stored()).isEqualTo(ALL);
  }

  @Test
  void anInvalidLineIsNamedAndWhatIsBeforeItIsStored() throws IOException {
    Path file = file("a.jsonl", LINES + "{\"key\":\"x\"}\n");
    CommandRun run = run(file);
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("line 6: it has no 'text' or 'value'");
    assertThat(domain.stored()).isEqualTo(ALL);
    domain.sent();
    Files.writeString(file, LINES + "{\"key\":\"x\",\"text\":\"5\"}\n");
    assertThat(run(file).out()).isEqualTo("imported: 1 items, 6 in total\n");
    assertThat(domain.sent()).containsExactly("x");
  }

  @Test
  void aRowIsAnObjectOrOneOfItsColumns() throws IOException {
    String rows = "name;mail\r\n\"a \"\"b\"\"\nc\";x\r\nd;y";
    Path file = file("a.csv", rows);
    assertThat(run(file, "--delimiter", ";", "--key-column", "mail").code()).isZero();
    assertThat(domain.stored())
        .containsExactly(
            "x={\"name\":\"a \\\"b\\\"\\nc\",\"mail\":\"x\"}", "y={\"name\":\"d\",\"mail\":\"y\"}");
    Path other = file("b.csv", rows);
    assertThat(run(other, "--delimiter=;", "--value-column=mail").code()).isZero();
    assertThat(domain.stored()).endsWith("a%20%22b%22%0Ac=x", "d=y");
    CommandRun wrong = run(file("c.csv", rows), "--key-column", "e-mail");
    assertThat(wrong.code()).isEqualTo(ExitCode.USAGE);
    assertThat(wrong.err()).contains("--key-column e-mail: the columns are name, mail");
  }

  @Test
  void anInterruptedBatchIsRetriedWithoutDuplicates() throws IOException {
    domain.breakAfter(2);
    assertThat(run(file("a.jsonl", LINES)).out()).isEqualTo("imported: 5 items, 5 in total\n");
    assertThat(domain.stored()).isEqualTo(ALL);
    assertThat(domain.sent()).containsExactly("k0", "k1", "k2", "k3", "k4", "k2", "k3", "k4");
  }

  @Test
  void transientFailuresAreRetried() throws IOException {
    Iterator<String> codes = List.of("busy", "no-nodes", "body-too-slow").iterator();
    domain.refuse(key -> key.equals("k1") && codes.hasNext() ? codes.next() : "");
    assertThat(run(file("a.jsonl", LINES)).code()).isZero();
    assertThat(domain.stored()).containsExactlyInAnyOrderElementsOf(ALL);
  }

  @Test
  void anotherRunSendsWhatIsNotAcknowledged() throws IOException {
    Path file = file("a.jsonl", LINES);
    domain.refuse(key -> key.equals("k1") ? "value-too-large" : "");
    CommandRun first = run(file);
    assertThat(first.code()).isEqualTo(ExitCode.FAILED);
    assertThat(first.err()).contains("line 2: Refused.", ".ringo-import records the progress");
    domain.sent();
    domain.refuse(key -> "");
    assertThat(run(file).out()).isEqualTo("imported: 1 items, 5 in total\n");
    assertThat(domain.sent()).containsExactly("k1");
    assertThat(run(file).out()).isEqualTo("imported: 0 items, 5 in total\n");
    assertThat(domain.sent()).isEmpty();
  }

  @Test
  void aRunThatWasKilledInTheMiddleOfABatchContinues() throws IOException {
    Path file = file("a.jsonl", LINES);
    domain.refuse(key -> key.equals("k4") ? "value-too-large" : "");
    assertThat(run(file).code()).isEqualTo(ExitCode.FAILED);
    // A kill leaves this while the command records that line 4 is stored.
    Path state = directory.resolve("a.jsonl.ringo-import");
    String notes = Files.readString(state);
    Files.writeString(state, notes.substring(0, notes.indexOf("\"line 4\"") + 3));
    domain.refuse(key -> "");
    domain.sent();
    assertThat(run(file).out()).isEqualTo("imported: 2 items, 5 in total\n");
    assertThat(domain.sent()).containsExactly("k3", "k4");
    assertThat(domain.stored()).isEqualTo(ALL);
    assertThat(Files.readString(state)).hasLineCount(1).contains("\"items\":5");
  }

  @Test
  void linesThatWereAddedAreImportedWhateverTheLineEnds() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    Files.writeString(file, (LINES + line("x", "5")).replace("\n", "\r\n"));
    assertThat(run(file).out()).isEqualTo("imported: 1 items, 6 in total\n");
  }

  private static String line(String key, String text) {
    return "{\"key\":\"" + key + "\",\"text\":\"" + text + "\"}\n";
  }

  static Stream<Arguments> edits() {
    return Stream.of(
        Arguments.of(LINES.replace("v1", "w1"), List.of("k1=w1")),
        Arguments.of(line("x", "5") + LINES, List.of("x=5")),
        Arguments.of(LINES.replace(line("k1", "v1"), ""), List.of()),
        Arguments.of("\n".repeat(9) + LINES, List.of()),
        Arguments.of(line("k3", "v3").repeat(2) + LINES, List.of("k3=v3", "k3=v3")));
  }

  /** An import that has failed records its items one by one, and a finished one as a position. */
  @ParameterizedTest
  @MethodSource("edits")
  void aRerunAfterAnEditStoresNothingTwice(String edited, List<String> added) throws IOException {
    for (String end : List.of("", "{}")) {
      domain.clear();
      Path file = file(end.length() + ".jsonl", LINES + end);
      run(file);
      Files.writeString(file, edited);

      CommandRun again = run(file);
      assertThat(again.code()).isEqualTo(ExitCode.FAILED);
      assertThat(again.err()).contains("have changed since the last import", "--duplicates skip");
      assertThat(domain.stored()).isEqualTo(ALL);

      assertThat(run(file, "--duplicates=skip").out()).startsWith("imported: " + added.size());
      assertThat(run(file).out()).startsWith("imported: 0 items");
      assertThat(domain.stored()).isEqualTo(Stream.concat(ALL.stream(), added.stream()).toList());
    }
  }

  @Test
  void aLineThatIsInsertedBeforeTheLastOneIsStoredAlone() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    Files.writeString(file, LINES.replace(line("k4", "v4"), line("x", "5") + line("k4", "v4")));
    assertThat(run(file).out()).isEqualTo("imported: 1 items, 6 in total\n");
    assertThat(domain.stored()).hasSize(6).endsWith("x=5");
  }

  /** A change of only the last line needs no option, and continues the earlier import. */
  @ParameterizedTest
  @CsvSource({"'', --json", "'x,5', --duplicates=skip"})
  void aValueThatAnEditRevertsBecomesTheNewestAgain(String lastRow, String option)
      throws IOException {
    for (String value : List.of("1", "2", "1", "1")) {
      assertThat(run(file("a.csv", "key,value\nk," + value + "\n" + lastRow), option).code())
          .isZero();
    }
    assertThat(domain.stored())
        .filteredOn(it -> !it.equals("x=5"))
        .containsExactly("k=1", "k=2", "k=1");
  }

  @Test
  void anUnchangedFileIsSkippedAlthoughItsKeysHaveNewerValues() throws IOException {
    assertThat(run(file("a.csv", "key,value\nk,1\n")).code()).isZero();
    assertThat(run(file("b.csv", "key,value\nk,2\n")).code()).isZero();
    assertThat(run(file("c.csv", "key,value\nk,1\n"), "--duplicates=skip").code()).isZero();
    assertThat(domain.stored()).containsExactly("k=1", "k=2");
  }

  @Test
  void aRowWithOtherMetadataIsNoDuplicate() throws IOException {
    String row = "{\"key\":\"k\",\"text\":\"1\",\"metadata\":{\"type\":\"a/b\"}}\n";
    String other = row.replace("a/b", "c/d");
    assertThat(run(file("a.jsonl", row)).code()).isZero();
    assertThat(run(file("b.jsonl", other), "--duplicates=skip").out()).startsWith("imported: 1");
    assertThat(run(file("c.jsonl", row + other), "--duplicates=skip").out())
        .startsWith("imported: 0");
  }

  @Test
  void linesThatMoveAfterAKillAreNotStoredTwice() throws IOException {
    Path file = file("a.jsonl", LINES);
    Path state = directory.resolve("a.jsonl.ringo-import");
    domain.refuse(key -> key.equals("k4") ? "value-too-large" : "");
    assertThat(run(file).code()).isEqualTo(ExitCode.FAILED);
    // A kill leaves this while the request is in flight.
    Files.write(state, Files.readAllLines(state).subList(0, 2));
    domain.refuse(key -> "");
    Files.writeString(file, line("x", "5") + LINES);

    assertThat(run(file).err()).contains("have changed since the last import");
    assertThat(run(file, "--duplicates=skip").out()).startsWith("imported: 2");
    assertThat(domain.stored()).hasSize(6).doesNotHaveDuplicates();
  }

  @Test
  void aRefusedLineCanBeCorrectedWithoutAnOption() throws IOException {
    domain.refuse(key -> key.equals("k1") ? "value-too-large" : "");
    assertThat(run(file("a.jsonl", LINES)).code()).isEqualTo(ExitCode.FAILED);
    assertThat(run(file("a.jsonl", LINES.replace("k1", "x"))).out()).startsWith("imported: 1");
  }

  @Test
  void aLinkThatIsSwappedInDoesNotLeadOutOfTheTree() throws IOException {
    Path in = directory.resolve("in");
    file("in/sub/large", "i".repeat(EntryStream.MAX_IN_MEMORY + 1));
    Path outside = file("out/large", "o".repeat(EntryStream.MAX_IN_MEMORY + 1)).getParent();
    List<Character> received = new CopyOnWriteArrayList<>();
    gateway.on(
        "POST /mon/data/d/sub%2Flarge",
        exchange -> {
          received.add((char) exchange.getRequestBody().readAllBytes()[0]);
          if (received.size() == 1) {
            Files.move(in.resolve("sub"), directory.resolve("moved"));
            Files.createSymbolicLink(in.resolve("sub"), outside);
            FakeGateway.answer(exchange, 503, Entries.utf8("{\"code\":\"busy\"}"));
          } else {
            FakeGateway.answer(exchange, 200, Entries.utf8("[\"ok\",\"n\",\"C\",\"E\"]"));
          }
        });

    assertThat(run(in).code()).isEqualTo(ExitCode.FAILED);
    assertThat(received).containsOnly('i');
  }

  @Test
  void anEditOfOnlyATimeIsNoticed() throws IOException {
    String rows = "key,value,at\nk,5,1700000001\nk,5,1700000002\n";
    assertThat(run(file("a.csv", rows), "--time-field=at", "--value-column=value").code()).isZero();
    Path edited = file("a.csv", rows.replace("01\n", "00\n"));
    assertThat(run(edited, "--time-field=at", "--value-column=value").err())
        .contains("have changed since the last import");
  }

  @Test
  void aRunThatSkipsDuplicatesIsResumedAsOne() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    String inserted = line("x", "5").repeat(5);
    Files.writeString(file, inserted + "{}\n" + LINES);
    assertThat(run(file, "--duplicates=skip").err()).contains("line 6: it has no 'key'");
    Files.writeString(file, inserted + LINES);
    assertThat(run(file).out()).isEqualTo("imported: 0 items, 10 in total\n");
    assertThat(domain.stored()).hasSize(10);
  }

  @Test
  void aStateOfTheLastReleaseIsResumed() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    Path state = directory.resolve("a.jsonl.ringo-import");
    Files.writeString(
        state, Files.readString(state).replace("\"skips\":false", "\"form\":\"lines of JSON\""));
    assertThat(run(file).out()).isEqualTo("imported: 0 items, 5 in total\n");
  }

  @Test
  void aGuessedKeyThatRepeatsIsRefusedWhereItWouldReplaceARow() throws IOException {
    String rows = "date,customer\n3,Ada\n4,Bob\n3,Eve\n";
    Path file = file("a.csv", rows);
    FakeDomain.list(gateway, "d", ",\"bucket\":true");
    String versioning = "GET /mon/s3/d?versioning";
    gateway.on(versioning, 200, "<VersioningConfiguration/>");

    CommandRun guessed = run(file);
    assertThat(guessed.code()).isEqualTo(ExitCode.FAILED);
    assertThat(guessed.err()).contains("line 4 has the key of line 2", "--key-column 'date'");
    assertThat(domain.stored()).isEmpty();

    CommandRun named = run(file, "--key-column=date");
    assertThat(named.code()).isZero();
    assertThat(named.err()).contains("has 1 item that replaces an earlier one");

    domain.clear();
    gateway.on(versioning, 200, "<V><Status>Enabled</Status></V>");
    assertThat(warningsOf(file("b.csv", rows), "3 items, 3")).isEmpty();
  }

  @Test
  void aFailureBeforeTheFirstItemKeepsTheStateOfTheLastImport() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    Files.writeString(file, "{}\n" + LINES);
    assertThat(run(file).err())
        .contains("line 1: it has no 'key'")
        .doesNotContain("importing everything again");
    Files.writeString(file, LINES);
    assertThat(run(file).out()).isEqualTo("imported: 0 items, 5 in total\n");
  }

  @Test
  void otherOptionsMakeOtherItems() throws IOException {
    Path file = file("a.csv", "id,name\n1,Ada\n2,Bob\n");
    assertThat(run(file).code()).isZero();
    assertThat(run(file, "--value-column", "name").err()).contains("the options have changed");
    assertThat(run(file, "--value-column", "name", "--duplicates=store").code()).isZero();
    assertThat(domain.stored())
        .hasSize(4)
        .startsWith("1={\"id\":\"1\",\"name\":\"Ada\"}")
        .endsWith("1=Ada", "2=Bob");
  }

  @Test
  void anImportThatStoredNothingLeavesNothingBehind() throws IOException {
    Path file = file("a.jsonl", LINES);
    String[] typo = {"import", "e", file.toString(), "--url", gateway.url()};
    gateway.on("POST /mon/data/e?batch", 404, "{\"code\":\"no-such-domain\",\"message\":\"No.\"}");
    assertThat(CommandRun.of(typo).code()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(directory.resolve("a.jsonl.ringo-import")).doesNotExist();
    assertThat(run(file).code()).isZero();
    assertThat(CommandRun.of(typo).err()).contains("the state belongs to the import of", "into d");
  }

  @Test
  void aFileThatIsTooLargeDoesNotHoldBackTheOthers() throws IOException {
    file("in/large.bin", "x".repeat(EntryStream.MAX_IN_MEMORY + 1));
    file("in/z", "1");
    gateway.on(
        "POST /mon/data/d/large.bin",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          FakeGateway.answer(exchange, 413, Entries.utf8("{\"code\":\"value-too-large\"}"));
        });

    CommandRun run = run(directory.resolve("in"));

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.warnings()).contains("large.bin");
    assertThat(domain.stored()).containsExactly("z=1");
  }

  @Test
  void noFileIsLookedUpInAnEmptyDomain() throws IOException {
    gateway.onOtherQuery("versions", 403, "{\"code\":\"forbidden\"}");
    assertThat(run(file("in/a", "1").getParent()).code()).isZero();
    assertThat(domain.stored()).containsExactly("a=1");
  }

  @Test
  void filesThatCannotBeComparedAreStoredOnlyOnRequest() throws IOException {
    Path source = file("in/a", "1").getParent();
    gateway.on("GET /mon/data/d?keys&limit=1", 403, "{\"code\":\"forbidden\"}");
    gateway.onOtherQuery("versions", 403, "{\"code\":\"forbidden\",\"message\":\"No.\"}");

    assertThat(run(source).err()).contains("cannot check whether", "--duplicates store");
    assertThat(run(source, "--duplicates=store").code()).isZero();
    assertThat(domain.stored()).containsExactly("a=1");
  }

  /** Two similar imports within the deduplication window must not share idempotency keys. */
  @Test
  void anImportWithoutAStateStoresEveryItem() throws IOException {
    Path file = file("a.jsonl", LINES);
    assertThat(run(file).code()).isZero();
    Files.delete(directory.resolve("a.jsonl.ringo-import"));
    Files.writeString(file, LINES.replace("v4", "w4"));
    assertThat(run(file, "--duplicates=store").out()).isEqualTo("imported: 5 items, 5 in total\n");
    assertThat(domain.stored()).hasSize(10).startsWith("k0=v0").endsWith("k3=v3", "k4=w4");
  }

  @Test
  void itemsInFlightAreStoredOnce() throws IOException {
    Path file = file("a.jsonl", LINES);
    domain.refuse(key -> key.equals("k4") ? "value-too-large" : "");
    assertThat(run(file).code()).isEqualTo(ExitCode.FAILED);
    // A kill leaves this before the first answer.
    Path state = directory.resolve("a.jsonl.ringo-import");
    String notes = Files.readString(state);
    Files.writeString(state, notes.substring(0, notes.indexOf('\n') + 1));
    domain.refuse(key -> "");
    assertThat(run(file).out()).isEqualTo("imported: 5 items, 5 in total\n");
    assertThat(domain.stored()).isEqualTo(ALL);
  }

  @Test
  void aMissingDomainFailsTheImport() throws IOException {
    domain.refuse(key -> "no-such-domain");
    CommandRun run = run(file("a.jsonl", LINES));
    assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(run.err())
        .contains("import: there is no such domain", "create one with 'ringo create'");
  }

  @Test
  void anUnknownExtensionRequiresAFormat() throws IOException {
    assertThat(run(file("a.txt", "")).err()).contains("specify --format jsonl or --format csv");
    assertThat(run(directory.resolve("none")).code()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aNameThatIsNotUtf8KeepsItsBytes() throws IOException {
    FakeDomain.list(gateway, "d", ",\"bucket\":true");
    Path in = Files.createDirectory(directory.resolve("in"));
    Files.writeString(PlainNames.resolve(in, "ü"), "1");
    assertThat(warningsOf(in, "1 items, 1")).contains("S3 will not list it");
    assertThat(domain.stored()).containsExactly("%FC=1");
  }
}
