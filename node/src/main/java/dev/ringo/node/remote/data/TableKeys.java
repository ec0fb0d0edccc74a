package dev.ringo.node.remote.data;

import dev.ringo.http.reply.ReplicaTotal;
import dev.ringo.model.TimeToLive;
import dev.ringo.node.entries.EntryLine;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.output.Json;
import dev.ringo.node.remote.Answer;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Paths;
import dev.ringo.node.remote.Query;
import dev.ringo.node.remote.Reply;
import dev.ringo.node.remote.Request;
import dev.ringo.node.remote.puts.Item;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The calls of {@code ringo table}. Unlike {@link dev.ringo.node.remote.Tables}, they never repeat
 * a write.
 */
public record TableKeys(Cluster cluster, Name table) {

  public record Created(int partitions, ReplicaTotal replicas) {}

  public record Written(long version) {}

  public record Sum(long value) {}

  /** The default time to live of a table, in seconds. */
  public record DefaultTtl(Optional<Long> ttl) {}

  /** The value of the parameter {@code ttl} for a key that never expires. */
  public static final String NO_TTL = "none";

  /** So many of the longest keys fit into the body of one get. */
  private static final int KEYS_PER_GET = 80;

  /** Returns the calls for a table whose name a user has typed. */
  public static TableKeys of(Cluster cluster, String table) {
    return new TableKeys(cluster, Name.typed("table's name", table));
  }

  /**
   * Creates the table, and fails if it exists. What is not given has the cluster's default.
   *
   * @param replicas a number, or "all"
   * @param ttl like all times to live here, the value of that parameter in the HTTP API
   */
  public Answer<Created> create(
      Optional<Integer> partitions, Optional<String> replicas, Optional<String> ttl) {
    Query query =
        new Query("create")
            .withAny("partitions", partitions)
            .withAny("replicas", replicas)
            .withAny("ttl", ttl);
    return cluster.post(path() + query).answer(Created.class);
  }

  /** Returns the default time to live, after setting it if one is given. */
  public Answer<DefaultTtl> defaultTtl(Optional<String> ttl) {
    String path = Paths.TTL + table + new Query().withAny("ttl", ttl);
    try {
      return cluster.request(ttl.isPresent() ? "POST" : "GET", path).answer(DefaultTtl.class);
    } catch (CommandFailure failure) {
      throw namingRelease(failure);
    }
  }

  /** Explains how a gateway of 0.3.0 refuses the requests that it does not know. */
  private static CommandFailure namingRelease(CommandFailure failure) {
    return Set.of("no-such-path", "method-not-allowed").contains(failure.code())
        ? failure.withHint(" (this needs release 0.4.0 on all nodes)")
        : failure;
  }

  /** Deletes the table, and returns the JSON of the reply. */
  public String drop() {
    return cluster.request("DELETE", path()).text();
  }

  public Download get(Name key, boolean partial, boolean asJson) {
    Request request = cluster.get(pathOf(key) + new Query().flag("partial", partial));
    return inTable(() -> new Download(request, asJson));
  }

  /** Runs a read of a key. The general advice for a missing key is about a domain's versions. */
  private static <T> T inTable(Supplier<T> read) {
    try {
      return read.get();
    } catch (CommandFailure e) {
      throw e.code().equals("no-such-key") ? noValue().withCode(e.code()) : e;
    }
  }

  private static CommandFailure noValue() {
    return CommandFailure.notFound("the key has no value: it may have expired");
  }

  /**
   * Whether a key has a value with a SHA-256, and the deadline of an {@link Item} that sets one.
   */
  public boolean has(Name key, byte[] sha256, TimeToLive ttl) throws IOException {
    return Download.hasDigest(
        cluster,
        pathOf(key),
        sha256,
        deadline -> ttl == TimeToLive.Rule.DEFAULT || ttl.equals(Item.ttlOf(deadline)));
  }

  public Answer<Written> put(
      Name key, Content value, boolean ifAbsent, Optional<Long> ifVersion, Optional<String> ttl) {
    Request request =
        cluster
            .request("PUT", pathOf(key) + new Query().withAny("ttl", ttl))
            .with("Content-Type", "application/octet-stream");
    Answer<Written> written =
        write(
            ifAbsent ? request.with("If-None-Match", "*") : request,
            value,
            ifVersion,
            Written.class);
    if (ttl.filter(it -> !it.equals(NO_TTL)).isPresent()) {
      request.requireTermsApplied();
    }
    return written;
  }

  /** Gives a key a new time to live. Fails if it has no value. */
  public Answer<Written> extend(Name key, String ttl, Optional<Long> ifVersion) {
    Request request = cluster.post(pathOf(key) + new Query("extend").with("ttl", ttl));
    try {
      return write(request, Content.NONE, ifVersion, Written.class);
    } catch (CommandFailure e) {
      throw ifVersion.isEmpty() && e.exitCode() == ExitCode.CONFLICT ? noValue() : e;
    }
  }

  /** Adds to the decimal number of a key. A second request would add again. */
  public Answer<Sum> increment(Name key, long addend, Optional<String> ttl) {
    Query query = new Query().with("increment", addend).withAny("ttl", ttl);
    return write(cluster.post(pathOf(key) + query), Content.NONE, Optional.empty(), Sum.class);
  }

  /** Deletes a key. Fails if it has no value. */
  public Answer<Written> delete(Name key, Optional<Long> ifVersion) {
    // A deletion succeeds for any key. Only the reply to a GET tells a missing key from a missing
    // table.
    if (ifVersion.isEmpty() && !cluster.request("HEAD", pathOf(key)).isFound()) {
      inTable(cluster.get(pathOf(key))::text);
    }
    return write(cluster.request("DELETE", pathOf(key)), Content.NONE, ifVersion, Written.class);
  }

  private static <T> Answer<T> write(
      Request request, Content body, Optional<Long> ifVersion, Class<T> reply) {
    ifVersion.ifPresent(version -> request.with("If-Match", "\"" + version + "\""));
    try {
      return body.sendIn(request).answer(reply);
    } catch (CommandFailure failure) {
      throw request.isUnknown()
          ? failure.withHint("; it may have been applied: read the key before retrying")
          : namingRelease(failure);
    }
  }

  public void keys(KeyRange range, Answer.Reader<KeyRange.Key> each) throws IOException {
    range.list(cluster, path(), each);
  }

  /** Whether the table certainly has no keys. */
  public boolean isEmpty() {
    return KeyRange.isEmpty(cluster, path());
  }

  public void entries(boolean partial, Answer.Reader<EntryLine.TableEntry> each)
      throws IOException {
    cluster
        .get(path() + new Query().flag("partial", partial))
        .answers("entries", EntryLine.TableEntry.class, each);
  }

  /** Reads those of some distinct keys that have a value, in their order. Returns their number. */
  public long entries(List<Name> keys, boolean partial, Answer.Reader<EntryLine.TableEntry> each)
      throws IOException {
    long found = 0;
    for (int i = 0; i < keys.size(); i += KEYS_PER_GET) {
      List<?> named =
          keys.subList(i, Math.min(keys.size(), i + KEYS_PER_GET)).stream()
              .map(key -> Map.of("path", key.encoded()))
              .toList();
      String end =
          cluster
              .post(path() + new Query("get").flag("partial", partial))
              .with("Content-Type", "application/json")
              .send(Json.text(named).getBytes(StandardCharsets.UTF_8))
              .answers("entries", EntryLine.TableEntry.class, each);
      found += Reply.as(end, Found.class).entries();
    }
    return found;
  }

  private record Found(long entries) {}

  /** A job that reads the whole table, and that may be started again. */
  @FunctionalInterface
  public interface Reading<T> {
    T run() throws IOException;
  }

  /** Starts a reading again when it breaks, as a table has no position to resume from. */
  public <T> T readWhole(Reading<T> reading) throws IOException {
    return cluster.retrying("the entries of " + table, reading::run);
  }

  String path() {
    return Paths.TABLES + table;
  }

  String pathOf(Name key) {
    return path() + "/" + key;
  }
}
