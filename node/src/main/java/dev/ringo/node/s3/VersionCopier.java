package dev.ringo.node.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.Digests;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.api.ImportHeaders;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.ObjectLockRetention;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tag;

/**
 * Copies versions into Ringo, as streams. A version appears only after its content has been
 * verified. Thread-safe.
 */
record VersionCopier(RemoteBucket source, RemoteBucket target, Progress progress) {

  private static final Pattern MD5_ETAG = Pattern.compile("(\\p{XDigit}{32})(?:-(\\d{1,5}))?");
  private static final Pattern METADATA =
      Pattern.compile(
          "cache-control|content-(disposition|encoding|language|type)|expires|x-amz-meta-.+");
  private static final Pattern ENCODED_WORD =
      Pattern.compile("(?i)=\\?UTF-8\\?([BQ])\\?([^?]*)\\?=(\\s+(?==\\?))?");
  private static final long MAX_PUT_BYTES = 5L << 30;
  private static final long RANGE_BYTES = 1L << 30;

  /** Adds a version, and its tags and lock. */
  void copy(ListedVersion version) {
    AwsRequestOverrideConfiguration.Builder options =
        AwsRequestOverrideConfiguration.builder()
            .putHeader(ImportHeaders.MODIFIED, Long.toString(version.modified().getEpochSecond()));
    if (version.isMarker()) {
      target
          .s3()
          .deleteObject(
              it ->
                  it.bucket(target.name())
                      .key(version.key())
                      .overrideConfiguration(options.build()));
      return;
    }
    HeadObjectResponse head = source.head(version);
    metadataIn(head).forEach(options::putRawQueryParameter);
    options.putHeader(ImportHeaders.ETAG, version.etag());
    options.putRawQueryParameter(
        "x-amz-tagging",
        source.tags(version).stream()
            .map(
                tag ->
                    PercentEncoding.encode(tag.key()) + "=" + PercentEncoding.encode(tag.value()))
            .collect(Collectors.joining("&")));
    retentionIn(head)
        .ifPresent(
            it ->
                options
                    .putHeader("x-amz-object-lock-mode", it.modeAsString())
                    .putHeader(
                        "x-amz-object-lock-retain-until-date", it.retainUntilDate().toString()));
    if (isHeld(head)) {
      options.putHeader("x-amz-object-lock-legal-hold", "ON");
    }
    Matcher etag = MD5_ETAG.matcher(version.etag());
    boolean isDigest = etag.matches() && head.serverSideEncryption() == null;
    if (isDigest && etag.group(2) == null && version.size() <= MAX_PUT_BYTES) {
      String md5 = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(version.etag()));
      try (Range all = new Range(version, 0, version.size())) {
        target
            .s3()
            .putObject(
                it ->
                    it.bucket(target.name())
                        .key(version.key())
                        .contentMD5(md5)
                        .overrideConfiguration(options.build()),
                all.body());
      }
    } else {
      copyParts(
          version,
          options.build(),
          isDigest && etag.group(2) != null
              ? partSizes(version, Integer.parseInt(etag.group(2)))
              : Optional.empty());
    }
  }

  /**
   * Returns the sizes of the original parts, if the source tells them. The ETag can be verified
   * only with those.
   */
  private Optional<List<Long>> partSizes(ListedVersion version, int count) {
    try {
      return Optional.of(
              IntStream.rangeClosed(1, count)
                  .mapToObj(
                      number ->
                          source
                              .s3()
                              .headObject(
                                  it ->
                                      it.bucket(source.name())
                                          .key(version.key())
                                          .versionId(version.idParameter())
                                          .partNumber(number))
                              .contentLength())
                  .toList())
          .filter(
              sizes ->
                  !sizes.isEmpty()
                      && sizes.stream().mapToLong(Long::longValue).sum() == version.size()
                      && Collections.max(sizes) <= MAX_PUT_BYTES);
    } catch (S3Exception unsupported) {
      return Optional.empty();
    }
  }

  private void copyParts(
      ListedVersion version,
      AwsRequestOverrideConfiguration options,
      Optional<List<Long>> original) {
    List<Long> sizes =
        original.orElseGet(
            () ->
                LongStream.iterate(
                        0, from -> from == 0 || from < version.size(), from -> from + RANGE_BYTES)
                    .mapToObj(from -> Math.min(RANGE_BYTES, version.size() - from))
                    .toList());
    String upload =
        target
            .s3()
            .createMultipartUpload(
                it -> it.bucket(target.name()).key(version.key()).overrideConfiguration(options))
            .uploadId();
    try {
      List<CompletedPart> parts = new ArrayList<>();
      MessageDigest whole = Digests.md5();
      long from = 0;
      for (long size : sizes) {
        int number = parts.size() + 1;
        try (Range range = new Range(version, from, size)) {
          String stored =
              target
                  .s3()
                  .uploadPart(
                      it ->
                          it.bucket(target.name())
                              .key(version.key())
                              .uploadId(upload)
                              .partNumber(number),
                      range.body())
                  .eTag();
          byte[] read = range.md5.digest();
          verify(stored.contains(HexFormat.of().formatHex(read)), "a part has changed in transit");
          whole.update(read);
          parts.add(CompletedPart.builder().partNumber(number).eTag(stored).build());
        }
        from += size;
      }
      verify(
          original.isEmpty() || version.etag().startsWith(HexFormat.of().formatHex(whole.digest())),
          "the source's content does not match its ETag");
      target
          .s3()
          .completeMultipartUpload(
              it ->
                  it.bucket(target.name())
                      .key(version.key())
                      .uploadId(upload)
                      .multipartUpload(all -> all.parts(parts)));
    } catch (RuntimeException e) {
      RemoteBucket.ifSet(
          () ->
              target
                  .s3()
                  .abortMultipartUpload(
                      it -> it.bucket(target.name()).key(version.key()).uploadId(upload)));
      throw e;
    }
  }

  /**
   * Gives an earlier copy the tags and the lock that its original has now, but never weakens a
   * lock.
   */
  void update(ListedVersion original, ListedVersion copy) {
    HeadObjectResponse wanted = source.head(original);
    HeadObjectResponse actual = target.head(copy);
    verify(
        metadataIn(actual).entrySet().containsAll(metadataIn(wanted).entrySet()),
        "its copy has other metadata: remove that version in Ringo");
    Set<Tag> tags = source.tags(original);
    if (!tags.equals(target.tags(copy))) {
      target
          .s3()
          .putObjectTagging(
              it ->
                  it.bucket(target.name())
                      .key(copy.key())
                      .versionId(copy.idParameter())
                      .tagging(all -> all.tagSet(tags)));
    }
    retentionIn(wanted)
        .filter(it -> !retentionIn(actual).equals(Optional.of(it)))
        .ifPresent(
            retention ->
                target
                    .s3()
                    .putObjectRetention(
                        it ->
                            it.bucket(target.name())
                                .key(copy.key())
                                .versionId(copy.idParameter())
                                .retention(retention)));
    verify(
        isHeld(wanted) || !isHeld(actual), "only its copy has a legal hold: release it in Ringo");
    if (isHeld(wanted) && !isHeld(actual)) {
      target
          .s3()
          .putObjectLegalHold(
              it ->
                  it.bucket(target.name())
                      .key(copy.key())
                      .versionId(copy.idParameter())
                      .legalHold(hold -> hold.status(ObjectLockLegalHoldStatus.ON)));
    }
  }

  private static void verify(boolean isRight, String otherwise) {
    if (!isRight) {
      throw CommandFailure.failed(otherwise);
    }
  }

  private static boolean isHeld(HeadObjectResponse head) {
    return head.objectLockLegalHoldStatus() == ObjectLockLegalHoldStatus.ON;
  }

  private static Optional<ObjectLockRetention> retentionIn(HeadObjectResponse head) {
    return Optional.ofNullable(head.objectLockRetainUntilDate())
        .filter(Instant.now()::isBefore)
        .map(
            until ->
                ObjectLockRetention.builder()
                    .mode(head.objectLockModeAsString())
                    .retainUntilDate(until)
                    .build());
  }

  private static Map<String, String> metadataIn(HeadObjectResponse head) {
    Map<String, String> metadata = new HashMap<>();
    head.sdkHttpResponse()
        .forEachHeader(
            (name, values) ->
                metadata.put(name.toLowerCase(Locale.ROOT), asUtf8(String.join(",", values))));
    metadata.keySet().removeIf(METADATA.asMatchPredicate().negate());
    metadata.replaceAll(
        (name, value) -> name.startsWith("x-amz-meta-") ? decodeWords(value) : value);
    metadata.remove("content-encoding", "aws-chunked");
    metadata
        .entrySet()
        .removeIf(it -> it.getValue().isEmpty() && !it.getKey().startsWith("x-amz-meta-"));
    return metadata;
  }

  /** HttpURLConnection reads headers as Latin-1. */
  private static String asUtf8(String header) {
    String text = new String(header.getBytes(ISO_8859_1), UTF_8);
    return text.contains("\ufffd") ? header : text;
  }

  /** Decodes RFC 2047, in which S3 returns text beyond ASCII. */
  private static String decodeWords(String value) {
    try {
      return ENCODED_WORD
          .matcher(value)
          .replaceAll(
              word ->
                  Matcher.quoteReplacement(
                      new String(
                          word.group(1).equalsIgnoreCase("B")
                              ? Base64.getDecoder().decode(word.group(2))
                              : PercentEncoding.decodeText(
                                  word.group(2)
                                      .replace("%", "%25")
                                      .replace('=', '%')
                                      .replace("_", "%20")),
                          UTF_8)));
    } catch (IllegalArgumentException notEncoded) {
      return value;
    }
  }

  /** Bytes of the source, which each attempt of an upload reads again. */
  private final class Range implements AutoCloseable {
    private final ListedVersion version;
    private final long from;
    private final long size;
    private final MessageDigest md5 = Digests.md5();
    private Optional<ResponseInputStream<GetObjectResponse>> download = Optional.empty();

    Range(ListedVersion version, long from, long size) {
      this.version = version;
      this.from = from;
      this.size = size;
    }

    RequestBody body() {
      return size == 0
          ? RequestBody.empty()
          : RequestBody.fromContentProvider(this::open, size, "application/octet-stream");
    }

    private InputStream open() {
      close();
      md5.reset();
      download =
          Optional.of(
              source
                  .s3()
                  .getObject(
                      it ->
                          it.bucket(source.name())
                              .key(version.key())
                              .versionId(version.idParameter())
                              .ifMatch(version.quotedEtag())
                              .range("bytes=" + from + "-" + (from + size - 1))));
      verify(
          Objects.equals(download.get().response().contentLength(), size),
          "the source has returned another range");
      return new DigestInputStream(download.get(), md5) {
        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
          int count = super.read(buffer, offset, length);
          progress.add(Math.max(0, count));
          return count;
        }
      };
    }

    @Override
    public void close() {
      download.ifPresent(
          it -> {
            try {
              it.close();
            } catch (IOException e) {
              it.abort();
            }
          });
    }
  }
}
