package dev.ringo.http.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Malformed requests of all kinds, as text in Latin-1. */
final class MalformedRequests {

  private static final String LINE = "POST /mon/data/D/K HTTP/1.1\r\n";
  private static final String HEAD = LINE + "Host: x\r\n";
  private static final String CHUNKED = HEAD + "Transfer-Encoding: chunked\r\n\r\n";
  private static final String GOOD = CHUNKED + "2;a=b\r\naa\r\n0\r\nT: v\r\n\r\n";

  private final List<String> all = new ArrayList<>();

  private MalformedRequests() {
    methods();
    targetsAndVersions();
    headers();
    lengths();
    chunks();
    otherProtocols();
  }

  /** Returns requests whose end could be misunderstood. */
  static List<String> list() {
    return List.copyOf(new MalformedRequests().all);
  }

  /** Returns the beginnings of a well-formed request, of every length. */
  static List<String> cutOff() {
    return IntStream.range(1, GOOD.length()).mapToObj(end -> GOOD.substring(0, end)).toList();
  }

  private void each(List<String> values, Consumer<String> add) {
    values.forEach(add);
  }

  private static List<String> controls() {
    return IntStream.concat(IntStream.range(0, 32), IntStream.of(127))
        .filter(c -> c != '\t' && c != '\r' && c != '\n')
        .mapToObj(Character::toString)
        .toList();
  }

  private void methods() {
    each(
        List.of("\"(),/:;<=>?@[\\]{}\u0001\u0080\u00ff\t ".split("")),
        c -> add("PO" + c + "ST / HTTP/1.1"));
    add(" / HTTP/1.1");
    add("/ HTTP/1.1");
    add("GET");
    add("\r\nGET / HTTP/1.1");
    add("M".repeat(100) + " / HTTP/1.1");
    all.add("HEAD / HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nbody");
    add("CONNECT example.com:443 HTTP/1.1");
  }

  /** Adds a request with a given first line. */
  private void add(String requestLine) {
    all.add(requestLine + "\r\nHost: x\r\n\r\n");
  }

  private void targetsAndVersions() {
    each(controls(), c -> add("GET /" + c + " HTTP/1.1"));
    each(
        List.of(
            "",
            " ",
            "/a b",
            "/a#b",
            "/\u00e9",
            "/%",
            "/?a=%4",
            "/?" + "a&".repeat(300),
            "/a\tb",
            "/ ",
            " /",
            "/" + "a".repeat(40_000),
            "/" + "a".repeat(200_000)),
        target -> add("GET " + target + " HTTP/1.1"));
    each(
        List.of(
            "",
            "HTTP",
            "HTTP/",
            "HTTP/1",
            "HTTP/0.9",
            "HTTP/1.2",
            "HTTP/2",
            "HTTP/2.0",
            "HTTP/3",
            "http/1.1",
            "HTTP/11",
            "HTTP/1.10",
            "HTTP/01.1",
            "HTTP /1.1",
            "HTTPS/1.1",
            "HTTP/1,1",
            "HTTP/1.1 ",
            "HTTP/1.1\t",
            "HTTP/1.1 x",
            "HTTP/1.x",
            "ICY/1.1"),
        version -> add("GET / " + version));
  }

  private void headers() {
    each(
        List.of("\"(),/;<=>?@[\\]{} \t\u0001\u0000\u007f\u00e9".split("")),
        c -> header("X" + c + "Y: z"));
    each(controls(), c -> header("X: a" + c + "b"));
    each(
        List.of(
            "X",
            ": x",
            " X: y",
            "\tX: y",
            "X : y",
            "X: y\r\n z",
            "X: y\r\n\tz",
            "X: y\rZ: z",
            "X: y\nZ: z",
            "X: y\r\r",
            "X: y\n",
            "Host: y",
            "Host : y",
            "Host: x, y"),
        this::header);
    all.add(LINE + "Content-Length: 0\r\n\r\n");
    each(
        List.of("x y", "x/y", "x@y", "x:y", "[::1", "<x>"),
        host -> all.add(LINE + "Host: " + host + "\r\n\r\n"));
    header("X: " + "y".repeat(40_000));
    header("X: " + "y".repeat(200_000));
    header("X".repeat(1_000) + ": y");
    header("X: y\r\n".repeat(500) + "X: y");
  }

  private void header(String lines) {
    all.add(HEAD + lines + "\r\n\r\n");
  }

  private void lengths() {
    each(
        List.of(
            "",
            "+4",
            "-4",
            "4,4",
            "4, 4",
            "4 4",
            "4;",
            "0x4",
            "4.0",
            "4e0",
            "four",
            "\"4\"",
            "4\u000b",
            "\u00b2",
            "99999999999999999999",
            "18446744073709551620",
            "\r\n 4",
            "4\r\nContent-Length: 4",
            "4\r\nContent-Length: 40",
            "4\r\nTransfer-Encoding: chunked",
            "4\r\nTransfer-Encoding: identity"),
        length -> all.add(HEAD + "Content-Length: " + length + "\r\n\r\n0\r\n\r\n"));
    each(
        List.of(
            "",
            "gzip",
            "identity",
            "xchunked",
            "chunked, chunked",
            "gzip, chunked",
            "chunked, gzip",
            "chunked,",
            ", chunked",
            "chunked;q=1",
            "\"chunked\"",
            "chun ked",
            "chunked\u000b",
            "\r\n chunked",
            "chunked\r\nContent-Length: 4",
            "chunked\r\nTransfer-Encoding: chunked",
            "chunked\r\nTransfer-Encoding: identity"),
        encoding -> all.add(HEAD + "Transfer-Encoding: " + encoding + "\r\n\r\n0\r\n\r\n"));
    all.add("POST /mon/data/D/K HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n");
  }

  private void chunks() {
    each(
        List.of(
            "",
            " 2",
            "2 ",
            "\t2",
            "2\t",
            "+2",
            "-2",
            "0x2",
            "2h",
            "g",
            "2 0",
            "2.0",
            "2,",
            "02;\u0000",
            "2;a\nb",
            "2;a\rb",
            "2;" + "a".repeat(10_000),
            "ffffffff",
            "fffffffffffffffe",
            "10000000000000002",
            "\u00b2"),
        size -> all.add(CHUNKED + size + "\r\naa\r\n0\r\n\r\n"));
    each(
        List.of(
            "2\naa\r\n0\r\n\r\n",
            "2\r\naa\n0\r\n\r\n",
            "2\r\naa0\r\n\r\n",
            "2\r\naaa\r\n0\r\n\r\n",
            "2\r\na\r\n0\r\n\r\n",
            "2\raa\r0\r\r",
            "2\r\naa\r\n0\n\n",
            "2\r\naa\r\n0\r\n\n",
            "2\r\naa\r\n\r\n0\r\n\r\n"),
        body -> all.add(CHUNKED + body));
    each(
        List.of(
            "X",
            ": x",
            "X : y",
            " X: y",
            "X: y\r\n z",
            "X: y\nZ: z",
            "X: \u0000",
            "X: y\rz",
            "Content-Length: 2",
            "Transfer-Encoding: chunked",
            "X: y\r\n".repeat(500) + "X: y"),
        trailer -> all.add(CHUNKED + "2\r\naa\r\n0\r\n" + trailer + "\r\n\r\n"));
  }

  private void otherProtocols() {
    all.add("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    all.add("\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003abcdefgh");
    all.add("\u0080.\u0001\u0000\u0002");
    all.add("PROXY TCP4 10.0.0.1 10.0.0.2 1 2\r\n" + HEAD + "\r\n");
    all.add("*1\r\n$4\r\nPING\r\n");
    all.add("EHLO x\r\n");
    all.add("SSH-2.0-x\r\n");
    all.add("{\"a\":1}\n");
    all.add("\u0000".repeat(100));
  }
}
