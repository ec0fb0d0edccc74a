package dev.ringo.testkit.torture;

import static dev.ringo.testkit.torture.Fuzzer.one;
import static dev.ringo.testkit.torture.Fuzzer.post;
import static dev.ringo.testkit.torture.Malformed.latin1;

import dev.ringo.testkit.torture.Malformed.Allowed;
import dev.ringo.testkit.torture.Malformed.Ending;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/** Malformed bodies of requests. */
final class Bodies {

  private static final String CHUNKED = "Transfer-Encoding: chunked\r\n";
  private static final String LINES = "Content-Type: application/x-ndjson\r\n";
  private static final String OCTETS = "Content-Type: application/octet-stream\r\n";
  private static final String ITEM = "{\"key\":\"k\",\"text\":\"t\"}\n";

  private Bodies() {}

  /** Returns a put with malformed chunks. */
  static Malformed chunks(String target, SplittableRandom random) {
    String body =
        one(
            random,
            List.of(
                "zz\r\nx\r\n0\r\n\r\n",
                "-1\r\nx\r\n0\r\n\r\n",
                "FFFFFFFFFFFFFFFFF\r\nx\r\n",
                "7FFFFFFF\r\nx\r\n",
                "200000\r\nx",
                "\r\n\r\n",
                "5\r\nhelloworld\r\n0\r\n\r\n",
                "5;" + "e".repeat(2_000) + "=1\r\nhello\r\n0\r\n\r\n",
                "5\r\nhello\r\n",
                "5\r\nhel",
                "5\r\nhello\r\n0\r\nA\0: b\r\n\r\n",
                "5\r\nhello\r\n0\r\nno colon\r\n\r\n",
                "\0",
                "100000\r\n" + "x".repeat(0x100000) + "\r\n5\r\nhello\r\n0\r\n\r\n"));
    String headers = random.nextInt(8) == 0 ? CHUNKED + "Content-Length: 5\r\n" : CHUNKED;
    return Malformed.of("chunks", post(target, headers, body)).then(Ending.HALF_CLOSE);
  }

  static Malformed batch(String target, SplittableRandom random) {
    return switch (random.nextInt(8)) {
      case 0 ->
          Malformed.of(
              "type", post(target, "Content-Type: text/html\r\nContent-Length: 1\r\n", "x"));
      case 1, 2 -> items(target, random);
      case 3 -> {
        String short1 = LINES + "Content-Length: 9000\r\n";
        Malformed cut = Malformed.of("short batch", post(target, short1, ITEM.repeat(3)));
        yield broken(random, cut);
      }
      default -> {
        String right = ITEM.repeat(random.nextInt(5));
        byte[] body = (right + line(random) + "\n").getBytes(StandardCharsets.UTF_8);
        String head = post(target, LINES + "Content-Length: " + body.length + "\r\n", "");
        yield broken(
            random,
            new Malformed("lines", List.of(latin1(head), body), Ending.STAY, Allowed.REFUSAL));
      }
    };
  }

  private static Malformed broken(SplittableRandom random, Malformed batch) {
    Ending ending = one(random, List.of(Ending.HALF_CLOSE, Ending.HALF_CLOSE, Ending.RESET));
    return batch.then(ending).allowing(Allowed.BROKEN_BATCH);
  }

  private static String line(SplittableRandom random) {
    int deep = random.nextInt(1, 200_000);
    return one(
        random,
        List.of(
            "{",
            "}",
            "null",
            "1",
            "[]",
            "\"text\"",
            "{\"key\":\"k\"}",
            "{\"text\":\"t\"}",
            "{\"key\":1,\"text\":\"t\"}",
            "{\"key\":\"k\",\"text\":null}",
            "{\"key\":\"\",\"text\":\"t\"}",
            "{\"key\":\"k\",\"text\":\"t\",\"value\":\"\"}",
            "{\"key\":\"k\",\"key\":\"l\",\"text\":\"t\"}",
            "{\"key\":\"k\",\"value\":\"***\"}",
            "{\"key\":\"k\",\"value\":\"YQ\u00e9=\"}",
            "{\"path\":\"%zz\",\"text\":\"t\"}",
            "{\"path\":\"%\uff11\uff11\",\"text\":\"t\"}",
            "{\"key\":\"" + "k".repeat(5_000) + "\",\"text\":\"t\"}",
            "{\"key\":\"k\",\"text\":\"t\",\"idempotency_key\":\"\"}",
            "{\"key\":\"k\",\"text\":\"t\",\"idempotency_key\":\"" + "i".repeat(200) + "\"}",
            "{\"key\":\"k\",\"text\":\"\0\"}",
            "{\"key\":\"k\",\"text\":\"" + "t".repeat(1_500_000) + "\"}",
            "[".repeat(deep),
            "{\"a\":".repeat(deep),
            "{\"key\":" + "9".repeat(deep) + "}",
            ITEM.strip() + ITEM.strip()));
  }

  /** Returns a batch of items with lengths, the last of which is wrong. */
  private static Malformed items(String target, SplittableRandom random) {
    ByteBuffer body = ByteBuffer.allocate(200).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = random.nextInt(4); i > 0; i--) {
      body.putInt(1).putInt(1).put((byte) 'k').put((byte) 'v');
    }
    switch (random.nextInt(5)) {
      case 0 -> body.putInt(0).putInt(5).put(latin1("hello"));
      case 1 -> body.putInt(random.nextInt(5_000, Integer.MAX_VALUE)).putInt(1).put((byte) 'k');
      case 2 -> body.putInt(-1).putInt(-1);
      case 3 -> body.putInt(1).putInt(random.nextInt(2, 1_000_000)).put(latin1("kv"));
      default -> body.put(new byte[random.nextInt(1, 8)]);
    }
    byte[] bytes = new byte[body.flip().remaining()];
    body.get(bytes);
    byte[] head = latin1(post(target, OCTETS + "Content-Length: " + bytes.length + "\r\n", ""));
    return broken(
        random, new Malformed("items", List.of(head, bytes), Ending.STAY, Allowed.REFUSAL));
  }

  /** Returns a valid batch. */
  static String validBatch(String target) {
    return post(target, LINES + "Content-Length: " + 20 * ITEM.length() + "\r\n", ITEM.repeat(20));
  }
}
