package dev.ringo.node.imports.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.model.TimeToLive;
import dev.ringo.node.entries.EntryLine;
import dev.ringo.node.entries.EntryStream;
import dev.ringo.node.imports.files.LinesSource.Columns;
import dev.ringo.node.remote.puts.Item;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the tables of cases, a single quote stands for a double one. */
final class LinesSourceTest {

  private static final String DEADLINE = "2100-01-01T00:00:00.000Z";

  private static final Columns NO_OPTIONS = columns(null, null, false);
  private static final String LISTED =
      "{'key':'a','path':'a','id':'6B0274E8C718CE0D','time':1,'size':3,'value':'QWRh','next':'0:2'}";

  @TempDir private Path directory;

  private static Columns columns(String key, String value, boolean isBase64) {
    return new Columns(
        Optional.ofNullable(key), Optional.ofNullable(value), Optional.empty(), isBase64);
  }

  private List<Item> read(String json, Columns columns) throws IOException {
    Path file = Files.writeString(directory.resolve("a.json"), json.replace('\'', '"'));
    List<Item> items = new ArrayList<>();
    try (LinesSource source = new LinesSource(Optional.of(file), Optional.empty(), columns)) {
      for (Optional<Item> item = source.next(); item.isPresent(); item = source.next()) {
        items.add(item.get());
      }
    }
    return items;
  }

  private static String textOf(Item item) {
    return (new String(item.key(), UTF_8) + "=" + new String(item.value(), UTF_8))
        .replace('"', '\'');
  }

  @Test
  void printedEntriesAreReadUnchanged() throws IOException {
    byte[] large = "x".repeat(EntryStream.MAX_IN_MEMORY + 2).getBytes(UTF_8);
    Metadata metadata = Metadata.NONE.withType("a/b").withTime(Optional.of(1_700_000_000L));
    for (byte[] key : List.of("ä %41\n".getBytes(UTF_8), new byte[] {-1, 0})) {
      for (byte[] value :
          List.of("true".getBytes(UTF_8), new byte[0], new byte[] {-1, -2, -3}, large)) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        EntryId id = new EntryId(1_795_312_748L << 32);
        EntryLine.write(id, key, metadata, new ByteArrayInputStream(value), value.length, out);
        Optional<String> base64 = Optional.of(Base64.getEncoder().encodeToString(value));
        EntryLine.write(
            new EntryLine.TableEntry("%FF", 7, base64, Optional.of(DEADLINE), false), out);

        List<Item> items = read(out.toString(UTF_8), NO_OPTIONS);

        assertThat(items).extracting(Item::key).containsExactly(key, new byte[] {-1});
        assertThat(items).extracting(Item::value).containsExactly(value, value);
        assertThat(items).extracting(Item::metadata).containsExactly(metadata, Metadata.NONE);
        assertThat(items)
            .extracting(Item::ttl)
            .containsExactly(
                TimeToLive.Rule.DEFAULT, new TimeToLive.Until(Instant.parse(DEADLINE)));
      }
    }
  }

  @Test
  void aDeadlineOfTheUserMakesNoKeyExpire() {
    String line = "{\"key\":\"task\",\"text\":\"x\",\"deadline\":\"" + DEADLINE + "\"}";
    assertThatThrownBy(() -> read(line, NO_OPTIONS))
        .hasMessageContaining("'deadline' would be lost");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'key':'a','value':'QQ=='}            |     |       | true  | a=A
          {'key':'a','size':3,'value':'QWRh'}   |     |       | false | a=Ada
          {'key':'a','value':'QWRh'}            |     |       | true  | a=Ada
          {'key':'a','value':'Anna'}            |     | value | false | a=Anna
          {'key':7,'text':'x'}                  |     |       | false | 7=x
          {'key':'a','text':'x','author':'b'}   |     | text  | false | a=x
          {'n':1.50, 'path':'/%', 'v':{ }}      | n   |       | false | 1.50={'n':1.50, 'path':'/%', 'v':{ }}
          {'n':'a','v': [1.0, {'b':'}'}] ,'w':1}| n   | v     | false | a=[1.0, {'b':'}'}]
          {'n':'a','v':'QWRh'}                  | n   | v     | true  | a=Ada
          """)
  void theLineOrTheOptionsSayWhatIsStored(
      String line, String key, String value, boolean isBase64, String item) throws IOException {
    assertThat(read(line, columns(key, value, isBase64)))
        .extracting(LinesSourceTest::textOf)
        .containsExactly(item);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'key':'a','value':'Anna'}                | --base64 to decode it, or --value-column value
          {'key':'a','value':'abc='}                | may be base64 or text
          {'key':'a','size':4,'value':'Anna'}       | may be base64 or text
          {'version':3,'key':'a','value':'QQ=='}    | may be base64 or text
          {'key':'a','text':'x','author':'b','id':7}| 'author', 'id' would be lost
          {'key':'a','text':'x','time':1700000000}  | --time-field time
          {'key':'a','path':'b','text':'x'}         | are different keys
          {'key':'','text':'x'}                     | its key is empty
          {'version':3,'key':'a','deleted':true}    | it is a deletion
          {'reset':{'partition':1}}                 | it is a reset
          {'end':false,'message':'No replica.'}     | incomplete: No replica.
          {'end':true,'entries':2}                  | had 2 entries, but only 0
          {'user':'a'}                              | --key-column
          [{'key':'a','text':'x'}                   | not valid JSON
          """)
  void whatWouldBeGuessedOrLostIsRefused(String line, String reason) {
    assertThatThrownBy(() -> read("\n" + line, NO_OPTIONS))
        .hasMessageStartingWith("line 2: ")
        .hasMessageContaining(reason);
  }

  @Test
  void aListingOfADomainNeedsItsEnd() throws IOException {
    String listing = LISTED + "\n{'next':'0:2'}\n";
    assertThat(read(listing + "{'end':true,'entries':1,'next':'0:2'}\n", NO_OPTIONS))
        .extracting(LinesSourceTest::textOf)
        .containsExactly("a=Ada");
    assertThatThrownBy(() -> read(listing, NO_OPTIONS)).hasMessageContaining("is cut off");
  }

  @Test
  void aListingOfATableNeedsItsEndAndAnExportHasNone() throws IOException {
    String exported = "{'key':'a','path':'a','version':2,'size':3,'value':'QWRh'}\n";
    String listing = exported.replace("}", ",'listed':true}");
    assertThatThrownBy(() -> read(listing, NO_OPTIONS)).hasMessageContaining("is cut off");
    assertThat(read(listing + "{'end':true,'entries':1}\n" + exported, NO_OPTIONS))
        .extracting(LinesSourceTest::textOf)
        .containsExactly("a=Ada", "a=Ada");
  }

  /** Objects of many lengths cross the parser's buffers at many places. */
  @Test
  void theObjectsOfAnArrayKeepTheirTextAndTheirLines() throws IOException {
    List<String> inner =
        IntStream.range(0, 400).mapToObj(i -> "{'s': '" + "é😀".repeat(i * i / 9) + "'}").toList();
    List<String> objects = inner.stream().map(it -> "{\r\n 'k': 1, 'v': " + it + "\r\n}").toList();
    String array = "[\r\n" + String.join(",\r\n", objects) + "\r\n]";

    List<Item> items = read(array, columns("k", null, false));

    assertThat(items.stream().map(it -> textOf(it).substring(2)).toList()).isEqualTo(objects);
    assertThat(items.get(399).name()).isEqualTo("line " + (2 + 3 * 399));
    assertThat(read(array, columns("k", "v", false)).stream().map(it -> textOf(it).substring(2)))
        .isEqualTo(inner);
  }
}
