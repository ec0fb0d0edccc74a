package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.Digests;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.exchange.HeaderDates;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.signing.RequestHead;
import dev.ringo.http.sso.StsRequests;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Turns an input of the fuzzer into the bytes for a connection. It supplies what mutations cannot
 * find: signatures, lengths, ids and long repetitions. The first line has any of these words:
 *
 * <pre>
 *   s3       use the S3 port
 *   signed   give the first request a token or a signature
 *   length   give the first request all bytes after its head as its body
 *   raw      do not turn LF into CR LF
 *   pieces   send the first bytes in small packets
 * </pre>
 *
 * In the rest, {@code {N*text}} repeats a text, {@code {policy=JSON}} is a form's policy with the
 * signature {@code {policy-signature}}, and {@code {sig}} is the signature of a chunk. The target
 * adds names such as {@code {upload}}.
 */
record FuzzInput(String options, String template) {

  /** An access key, and the secret of the same token. */
  record Credentials(String keyId, String secretKey, String bearer) {}

  private static final int MAX_BYTES = 2_100_000;
  private static final Pattern REPEAT = Pattern.compile("\\{(\\d{1,7})\\*([^{}]{1,200})}");
  private static final Pattern POLICY = Pattern.compile("\\{policy=([^\r\n]{0,50000})}(?=\r\n)");
  private static final Pattern CHUNK =
      Pattern.compile("(\\p{XDigit}{1,6});chunk-signature=\\{sig}\r\n");

  static FuzzInput of(byte[] input) {
    String[] parts = new String(input, ISO_8859_1).split("\n", 2);
    return new FuzzInput(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  boolean has(String option) {
    return options.contains(option);
  }

  /** Whether the input can authenticate, by its options or as a form. */
  boolean hasCredentials() {
    return has("signed") || template.contains("{policy-signature}") || template.contains("{jwt}");
  }

  byte[] toBytes(Credentials credentials, Map<String, String> names) {
    String text = expand(has("raw") ? template : template.replace("\n", "\r\n"));
    for (Map.Entry<String, String> name : names.entrySet()) {
      text = text.replace("{" + name.getKey() + "}", name.getValue());
    }
    text = signPolicy(text, credentials);
    int end = text.indexOf("\r\n\r\n");
    if (end < 0) {
      return text.getBytes(ISO_8859_1);
    }
    StringBuilder head = new StringBuilder(text.substring(0, end + 2));
    String body = text.substring(end + 4);
    if (has("signed") && has("s3")) {
      body = sign(head, body, credentials);
    } else if (has("signed")) {
      head.append("Authorization: Bearer ").append(credentials.bearer()).append("\r\n");
    }
    if (has("length")) {
      head.append("Content-Length: ").append(body.length()).append("\r\n");
    }
    return (head + "\r\n" + body).getBytes(ISO_8859_1);
  }

  private static String expand(String text) {
    int[] room = {MAX_BYTES};
    return replace(
        REPEAT,
        text,
        match -> {
          int count = Math.min(Integer.parseInt(match.group(1)), room[0] / match.group(2).length());
          room[0] -= count * match.group(2).length();
          return match.group(2).repeat(count);
        });
  }

  private static String replace(Pattern pattern, String text, Function<MatchResult, String> by) {
    return pattern.matcher(text).replaceAll(by.andThen(Matcher::quoteReplacement));
  }

  private static String signPolicy(String text, Credentials credentials) {
    Matcher policy = POLICY.matcher(text);
    if (!policy.find()) {
      return text;
    }
    String encoded = Base64.getEncoder().encodeToString(policy.group(1).getBytes(ISO_8859_1));
    try {
      Mac mac = Mac.getInstance("HmacSHA1");
      mac.init(new SecretKeySpec(credentials.secretKey().getBytes(UTF_8), "HmacSHA1"));
      String signature = Base64.getEncoder().encodeToString(mac.doFinal(encoded.getBytes(UTF_8)));
      return policy.replaceFirst(encoded).replace("{policy-signature}", signature);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Adds Signature V4 to a head if it can be parsed, and returns the body with signed chunks. */
  private static String sign(StringBuilder text, String body, Credentials credentials) {
    String now = HeaderDates.TIMESTAMP.format(Instant.now());
    text.append("x-amz-date: ").append(now).append("\r\n");
    if (text.indexOf("x-amz-content-sha256:") < 0) {
      text.append("x-amz-content-sha256: UNSIGNED-PAYLOAD\r\n");
    }
    RequestHead head;
    try {
      head = RequestHead.parse(text + "\r\n");
    } catch (S3Exception | IndexOutOfBoundsException e) {
      return body;
    }
    boolean isSts = StsRequests.matches(head, List.of());
    Map<String, String> headers = new TreeMap<>(head.headers());
    headers.keySet().removeIf(name -> !name.equals("host") && !name.startsWith("x-amz-"));
    Map<String, String> query = new TreeMap<>();
    head.parameters().forEach((name, value) -> query.put(encode(name), encode(value)));
    String signed = String.join(";", headers.keySet());
    String canonical =
        String.join(
            "\n",
            head.method(),
            head.rawPath(),
            join(query, "=", "&"),
            join(headers, ":", "\n").replaceAll("[ \t]+", " ") + "\n",
            signed,
            isSts
                ? hash(body.getBytes(ISO_8859_1))
                : headers.getOrDefault("x-amz-content-sha256", ""));
    String scope = now.substring(0, 8) + "/us-east-1/" + (isSts ? "sts" : "s3") + "/aws4_request";
    byte[] key = ("AWS4" + credentials.secretKey()).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      key = Digests.hmacSha256(key, part);
    }
    String context = "\n" + now + "\n" + scope + "\n";
    String last = hmac(key, "AWS4-HMAC-SHA256" + context + hash(canonical.getBytes(UTF_8)));
    text.append(
        "Authorization: AWS4-HMAC-SHA256 Credential=%s/%s,SignedHeaders=%s,Signature=%s\r\n"
            .formatted(credentials.keyId(), scope, signed, last));

    StringBuilder chunks = new StringBuilder();
    Matcher chunk = CHUNK.matcher(body);
    while (chunk.find()) {
      int end = Math.min(body.length(), chunk.end() + Integer.parseInt(chunk.group(1), 16));
      String data = hash(body.substring(chunk.end(), end).getBytes(ISO_8859_1));
      last =
          hmac(
              key,
              "AWS4-HMAC-SHA256-PAYLOAD" + context + last + "\n" + hash(new byte[0]) + "\n" + data);
      chunk.appendReplacement(chunks, "$1;chunk-signature=" + last + "\r\n");
      if (end - chunk.end() > 1000 && chunks.length() > 10_000) {
        break;
      }
    }
    return chunk.appendTail(chunks).toString();
  }

  private static String join(Map<String, String> fields, String within, String between) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + within + field.getValue())
        .collect(Collectors.joining(between));
  }

  private static String encode(String text) {
    return PercentEncoding.encode(text).replace("%2E", ".");
  }

  private static String hash(byte[] bytes) {
    return HexFormat.of().formatHex(Digests.sha256().digest(bytes));
  }

  private static String hmac(byte[] key, String text) {
    return HexFormat.of().formatHex(Digests.hmacSha256(key, text));
  }
}
