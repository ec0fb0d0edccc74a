package dev.ringo.testkit.torture;

import static dev.ringo.testkit.torture.Malformed.latin1;

import dev.ringo.testkit.torture.Malformed.Allowed;
import dev.ringo.testkit.torture.Malformed.Ending;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** A source of malformed requests. A seed always gives the same requests. */
final class Fuzzer {

  /** The domain in the valid requests from which malformed ones are made. It has to exist. */
  static final String DOMAIN = "torn";

  private static final String DATA = "/mon/data/" + DOMAIN;
  private static final String HOST = "Host: torture\r\n";

  private static final List<String> PATHS =
      List.of(
          "/",
          "/page/app.js",
          "/openapi.yaml",
          "/mon/data",
          DATA,
          DATA + "?keys",
          DATA + "?limit=5",
          DATA + "/k",
          DATA + "/k?single",
          "/mon/ring/nodes?detail",
          "/mon/ring/health",
          "/mon/ring/load",
          "/mon/domains/domain?name=" + DOMAIN);

  private final long seed;

  Fuzzer(long seed) {
    this.seed = seed;
  }

  Malformed request(int number) {
    SplittableRandom random = new SplittableRandom(seed * 1_000_003 + number);
    return switch (random.nextInt(14)) {
      case 0 -> method(random);
      case 1 -> version(random);
      case 2 -> path(random);
      case 3 -> encoding(random);
      case 4 -> parameter(random);
      case 5, 6 -> header(random);
      case 7 -> length(random);
      case 8 -> Bodies.chunks(DATA + "/k", random);
      case 9, 10 -> Bodies.batch(DATA + "?batch", random);
      case 11 -> range(random);
      case 12 -> random.nextInt(3) == 0 ? slow(random) : noise(random);
      default -> random.nextBoolean() ? leaver(random) : flipped(random);
    };
  }

  static <T> T one(SplittableRandom random, List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  private static String get(String target) {
    return "GET " + target + " HTTP/1.1\r\n" + HOST + "\r\n";
  }

  static String post(String target, String headers, String body) {
    return "POST " + target + " HTTP/1.1\r\n" + HOST + headers + "\r\n" + body;
  }

  private static Malformed method(SplittableRandom random) {
    String method =
        one(
            random,
            List.of(
                "delete",
                "PATCH",
                "OPTIONS",
                "TRACE",
                "CONNECT",
                "BREW",
                "get",
                "G\0T",
                "",
                "GET GET",
                "\u00e9",
                "M".repeat(16),
                "M".repeat(5_000),
                "{}",
                "PRI"));
    String target = one(random, PATHS);
    return Malformed.of("method", method + get(target).substring(3));
  }

  private static Malformed version(SplittableRandom random) {
    String version =
        one(
            random,
            List.of("HTTP/2.0", "HTTP/0.9", "HTTP/1.2", "HTTX/1.1", "HTTP/11", "HTTP", "", "ICY"));
    return Malformed.of(
        "version", "GET " + one(random, PATHS) + " " + version + "\r\n" + HOST + "\r\n");
  }

  private static Malformed path(SplittableRandom random) {
    String path =
        one(
            random,
            List.of(
                "/mon",
                "/mon/",
                "/mon/data/",
                "/mon/data//k",
                DATA + "/",
                DATA + "/k/more",
                DATA + "/k//",
                "/page",
                "/page/",
                "/page/../../etc/passwd",
                "/page/%2e%2e/reference.conf",
                "/page/index.html/",
                "/page/none.js",
                "/openapi.yaml/",
                "/openapi.yml",
                "/mon/ring/health/",
                "/mon/ring/healthy",
                "/mon/ring",
                "/favicon.ico",
                "//mon/data",
                "mon/data",
                "*",
                "?keys",
                "http://",
                "http:///",
                "://",
                "/" + "x/".repeat(random.nextInt(1, 2_000))));
    boolean isPage = path.contains("://") || path.startsWith("?");
    return Malformed.of("path", get(path)).allowing(isPage ? Allowed.ANSWER : Allowed.REFUSAL);
  }

  private static Malformed encoding(SplittableRandom random) {
    String wrong =
        one(
            random,
            List.of(
                "%",
                "%4",
                "%zz",
                "%u1234",
                "a%",
                "%-1",
                "\u00ff",
                "\u00e9%C3",
                "\0",
                "a b",
                "\u0001",
                "k".repeat(random.nextInt(4_097, 6_000)),
                "%41".repeat(random.nextInt(4_097, 6_000)),
                "k".repeat(random.nextInt(33_000, 60_000))));
    String target =
        one(random, List.of(DATA + "/", DATA + "/k%20", "/mon/data/", "/mon/data/%FF")) + wrong;
    return Malformed.of(
        "encoding", random.nextBoolean() ? get(target) : post(target, "Content-Length: 0\r\n", ""));
  }

  private static Malformed parameter(SplittableRandom random) {
    String number =
        one(random, List.of("", "-1", "x", "1e3", "%31", "0x1", "1".repeat(40), "100 ", "+5"));
    return switch (random.nextInt(9)) {
      case 0 -> Malformed.of("nrepl", post("/mon/data/n?create&nrepl=" + number, length0(), ""));
      case 1 -> Malformed.of("limit", get(DATA + "?limit=" + number));
      case 2 -> Malformed.of("last", get("/mon/ring/load?last=" + number));
      case 3 -> Malformed.of("read", get(DATA + "/k?read=" + number));
      case 4 -> Malformed.of("from", get(DATA + "?follow&from=" + number));
      case 5 -> Malformed.of("place", get(DATA + "?from=0:" + "9".repeat(random.nextInt(6, 30))));
      case 6 -> Malformed.of("id", get("/mon/domains/domain?id=0x" + "z".repeat(4) + number));
      case 7 -> Malformed.of("name", get("/mon/domains/node?name=" + number));
      default ->
          Malformed.of("timeout", get(one(random, PATHS).replaceAll("\\?.*", "") + "?timeout=0"))
              .allowing(Allowed.ANSWER);
    };
  }

  private static String length0() {
    return "Content-Length: 0\r\n";
  }

  private static Malformed header(SplittableRandom random) {
    String target = one(random, PATHS);
    String put = DATA + "/k";
    return switch (random.nextInt(12)) {
      case 0 -> Malformed.of("no host", "GET " + target + " HTTP/1.1\r\n\r\n");
      case 1 -> Malformed.of("two hosts", post(put, "Host: other\r\n" + length0(), ""));
      case 2 -> Malformed.of("no colon", post(put, "nothing\r\n", ""));
      case 3 -> Malformed.of("control", post(put, "A\0B: c\r\n", ""));
      case 4 -> Malformed.of("long", post(put, "A: " + "b".repeat(40_000) + "\r\n", ""));
      case 5 -> {
        StringBuilder many = new StringBuilder();
        for (int i = 0; i < 300; i++) {
          many.append("A").append(i).append(": b\r\n");
        }
        yield Malformed.of("many", post(put, many.toString(), ""));
      }
      case 6 -> {
        String length =
            one(random, List.of("abc", "-1", "1, 2", "9".repeat(30), "0x10", "2000000000000"));
        yield Malformed.of("length", post(put, "Content-Length: " + length + "\r\n", "x"));
      }
      case 7 ->
          Malformed.of(
              "two lengths", post(put, "Content-Length: 1\r\nContent-Length: 2\r\n", "xy"));
      case 8 -> {
        String key = one(random, List.of("", "k".repeat(129), "k".repeat(3_000)));
        String headers = "Idempotency-Key: " + key + "\r\nContent-Length: 1\r\n";
        yield Malformed.of("idempotency key", post(put, headers, "x"));
      }
      case 9 ->
          Malformed.of(
              "other site", post(put, "Origin: http://evil\r\nContent-Length: 1\r\n", "x"));
      case 10 ->
          Malformed.of("expect", post(put, "Expect: wonders\r\nContent-Length: 1\r\n", "x"))
              .allowing(Allowed.ANSWER);
      default -> {
        String coding = one(random, List.of("gzip", "chunked, chunked", "gzip, chunked", "x"));
        yield Malformed.of(
            "coding", post(put, "Transfer-Encoding: " + coding + "\r\n", "1\r\nx\r\n0\r\n\r\n"));
      }
    };
  }

  private static Malformed length(SplittableRandom random) {
    int size = random.nextInt(2, 20_000);
    String body = "x".repeat(random.nextInt(size));
    return switch (random.nextInt(10)) {
      case 0 -> {
        int large = random.nextInt(1_100_000, 3_000_000);
        String headers = "Content-Length: " + large + "\r\n";
        yield Malformed.of("too large", post(DATA + "/k", headers, "x".repeat(large)));
      }
      case 1 -> Malformed.of("huge", post(DATA + "/k", "Content-Length: 99000000000\r\n", body));
      case 2 -> {
        Malformed slow = Malformed.of("short", post(DATA + "/k", length(size), body));
        yield random.nextInt(3) == 0 ? slow : slow.then(Ending.HALF_CLOSE);
      }
      case 3 ->
          Malformed.of("longer", post(DATA + "/k", length(1), "xyz " + body))
              .allowing(Allowed.ANSWER);
      case 4 ->
          Malformed.of(
                  "get with a body",
                  get(DATA + "/k").replace("\r\n\r\n", "\r\n" + length(size)) + "\r\n" + body)
              .then(Ending.HALF_CLOSE)
              .allowing(Allowed.ANSWER);
      default ->
          Malformed.of("short", post(DATA + "/k", length(size), body))
              .then(random.nextBoolean() ? Ending.LEAVE : Ending.RESET);
    };
  }

  private static String length(int size) {
    return "Content-Length: " + size + "\r\n";
  }

  private static Malformed range(SplittableRandom random) {
    String first = "9".repeat(random.nextInt(1, 30));
    String range =
        one(
            random,
            List.of(
                "bytes=" + first + "-",
                "bytes=" + first + "-" + first,
                "bytes=-0",
                "bytes=5-2",
                "bytes=a-b",
                "bytes=-",
                "bytes=",
                "pages=1-2",
                "bytes=" + "0-1,".repeat(random.nextInt(1, 500)) + "0-1",
                "bytes=--1",
                "\u00ff"));
    String headers = "Range: " + range + "\r\n";
    if (random.nextInt(4) == 0) {
      headers += "If-Range: " + one(random, List.of("x", "\"", "W/\"1\"", "")) + "\r\n";
    }
    return Malformed.of(
            "range", get(DATA + "/k?single").replace("\r\n\r\n", "\r\n" + headers + "\r\n"))
        .allowing(Allowed.ANSWER);
  }

  /** Returns a valid request that is too slow to ever be complete. */
  private static Malformed slow(SplittableRandom random) {
    String put = post(DATA + "/k", length(1_000), "x".repeat(900));
    byte[] bytes = latin1(random.nextBoolean() ? get(one(random, PATHS)).stripTrailing() : put);
    List<byte[]> pieces = new ArrayList<>();
    int step = Math.max(1, bytes.length / 10);
    for (int at = 0; at < bytes.length; at += step) {
      pieces.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + step)));
    }
    return new Malformed("slow", pieces, Ending.STAY, Allowed.REFUSAL);
  }

  /** Returns bytes that are not HTTP. */
  private static Malformed noise(SplittableRandom random) {
    byte[] bytes = new byte[random.nextInt(1, 3_000)];
    random.nextBytes(bytes);
    // The bytes begin like TLS or have a line end, so that no side waits for one.
    byte[] first = random.nextBoolean() ? new byte[] {0x16, 3, 1} : latin1("\r\n\0\r\n\r\n");
    return new Malformed("noise", List.of(first, bytes), Ending.HALF_CLOSE, Allowed.REFUSAL);
  }

  /** Returns a request whose sender disconnects before or during the response. */
  private static Malformed leaver(SplittableRandom random) {
    String whole =
        switch (random.nextInt(4)) {
          case 0 -> get(DATA + "?follow&from=0:1");
          case 1 -> post(DATA + "/k?", length(5), "hello");
          case 2 -> Bodies.validBatch(DATA + "?batch");
          default -> get(one(random, PATHS));
        };
    byte[] bytes = latin1(whole);
    int cut = random.nextBoolean() ? bytes.length : random.nextInt(1, bytes.length);
    Ending ending = random.nextBoolean() ? Ending.LEAVE : Ending.RESET;
    return new Malformed("leaver", List.of(Arrays.copyOf(bytes, cut)), ending, Allowed.ANSWER);
  }

  /** Returns a valid request with some changed bytes. */
  private static Malformed flipped(SplittableRandom random) {
    byte[] bytes =
        latin1(
            random.nextBoolean() ? get(one(random, PATHS)) : post(DATA + "/k", length(5), "hello"));
    for (int i = random.nextInt(1, 6); i > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
    }
    return new Malformed("flipped", List.of(bytes), Ending.HALF_CLOSE, Allowed.ANSWER);
  }
}
