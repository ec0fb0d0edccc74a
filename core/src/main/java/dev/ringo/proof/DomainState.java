package dev.ringo.proof;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The state of a domain at a time: all entries of its chunks up to one of them.
 *
 * @param domain the name of the domain, URL-encoded
 * @param created a random number in hex, which distinguishes the domain from a later one of the
 *     same name
 * @param time of the statement, as {@code 2026-12-21T08:00:00Z}
 */
public record DomainState(
    @JsonProperty("domain") String domain,
    @JsonProperty("created") String created,
    @JsonProperty("time") String time,
    @JsonProperty("log") ChunkRoot log) {

  private static final Pattern NAME = Pattern.compile("([A-Za-z0-9._*+-]|%[0-9A-F]{2}){1,3072}");
  private static final Pattern CREATED = Pattern.compile("[0-9a-f]{16}");
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ");

  /** Fails with an {@link IllegalArgumentException} if a field is malformed. */
  public DomainState {
    Hex.check("domain", domain, NAME);
    Hex.check("created", created, CREATED);
    Hex.check("time", time, TIME);
  }

  /** Returns the text that is signed: a line for each part. */
  public byte[] text() {
    return String.format(
            Locale.ROOT,
            """
        ringo state 1
        domain %s
        created %s
        time %s
        chunk %d
        entries %d
        root %s
        before %s
        """,
            domain,
            created,
            time,
            log.chunk(),
            log.entries(),
            log.root(),
            log.before())
        .getBytes(StandardCharsets.US_ASCII);
  }
}
