package dev.ringo.node.s3;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Progress;
import dev.ringo.node.cli.remote.Connections;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Copies a bucket of another S3 store into Ringo. It keeps no state: each run compares the two
 * listings, and copies what is missing.
 */
public final class BucketImport {

  private static final int PARALLELISM = 8;

  /** After so many keys have failed in a row, the cause is not in the keys. */
  private static final int MAX_FAILURES_IN_A_ROW = 100;

  /**
   * The numbers of versions.
   *
   * @param extra those that only Ringo has
   * @param failed the number of keys and settings
   */
  public record Result(long copied, long unchanged, long removed, long extra, long failed) {
    private static final Result NONE = new Result(0, 0, 0, 0, 0);
    private static final Result FAILURE = new Result(0, 0, 0, 0, 1);

    private Result plus(Result other) {
      return new Result(
          copied + other.copied,
          unchanged + other.unchanged,
          removed + other.removed,
          extra + other.extra,
          failed + other.failed);
    }
  }

  private final RemoteBucket source;
  private final RemoteBucket target;
  private final boolean removesExtra;
  private final Progress progress = new Progress(Progress.Unit.BYTES);
  private Result result = Result.NONE;
  private int failuresInARow;

  private BucketImport(RemoteBucket source, RemoteBucket target, boolean removesExtra) {
    this.source = source;
    this.target = target;
    this.removesExtra = removesExtra;
  }

  /**
   * Runs an import, and prints each key or setting that fails.
   *
   * @param endpoint of the source; empty for the SDK's default
   * @param removesExtra whether the versions that only Ringo has are removed
   */
  public static Result run(
      Optional<URI> endpoint, String from, GatewayClient gateway, String to, boolean removesExtra)
      throws IOException {
    // The SDK would not understand the gateway's own errors, such as that of a wrong token.
    gateway.get(Paths.HEALTH).text();
    try (S3Client other =
            S3Clients.create(
                endpoint, S3Clients.defaultCredentials(), new ExecutionInterceptor() {});
        S3Client ringo = S3Clients.forGateway(gateway)) {
      return new BucketImport(
              new RemoteBucket(other, from), new RemoteBucket(ringo, to), removesExtra)
          .run();
    } catch (SdkException e) {
      throw CommandFailure.failed(reasonOf(e));
    }
  }

  private Result run() throws IOException {
    try {
      source.s3().listObjectsV2(it -> it.bucket(source.name()).maxKeys(1));
    } catch (SdkException e) {
      throw CommandFailure.failed(
          "s3://%s cannot be listed: %s (check --endpoint and AWS_ACCESS_KEY_ID)"
              .formatted(source.name(), reasonOf(e)));
    }
    Optional<BucketVersioningStatus> versioning = source.versioning();
    Optional<ObjectLockConfiguration> lock = source.objectLock();
    target.s3().createBucket(it -> it.bucket(target.name()));
    versioning.ifPresent(any -> target.setVersioning(BucketVersioningStatus.ENABLED));
    if (lock.isPresent() && target.objectLock().isEmpty()) {
      target.setObjectLock(
          ObjectLockConfiguration.builder().objectLockEnabled(ObjectLockEnabled.ENABLED).build());
    }
    try {
      copyKeys(versioning.isPresent(), target.versioning().isPresent());
    } finally {
      progress.clear();
    }
    // Last, as a default retention would lock the versions that had none.
    if (result.failed() == 0) {
      versioning.ifPresent(target::setVersioning);
      copySettings(lock);
    }
    return result;
  }

  private void copyKeys(boolean isSourceVersioned, boolean isTargetVersioned) throws IOException {
    VersionListing originals = new VersionListing(source.s3(), source.name(), isSourceVersioned);
    VersionListing copies = new VersionListing(target.s3(), target.name(), isTargetVersioned);
    Supplier<Optional<String>> next =
        () ->
            Stream.of(originals.nextKey(), copies.nextKey())
                .flatMap(Optional::stream)
                .min(VersionListing.KEY_ORDER);
    try (Connections<Result> connections = new Connections<>(PARALLELISM, this::add)) {
      for (Optional<String> key = next.get(); key.isPresent(); key = next.get()) {
        String name = key.get();
        KeyDifference difference = KeyDifference.between(originals.take(name), copies.take(name));
        connections.send(() -> attempt(name, () -> copyKey(difference, isTargetVersioned)));
      }
      connections.awaitAll();
    }
  }

  private void add(Result more) {
    result = result.plus(more);
    failuresInARow = more.failed() == 0 ? 0 : failuresInARow + 1;
    if (failuresInARow == MAX_FAILURES_IN_A_ROW) {
      throw CommandFailure.failed(
          "too many keys have failed; correct the errors above and run the command again");
    }
  }

  private Result copyKey(KeyDifference difference, boolean isTargetVersioned) {
    if (!difference.isAppendable()) {
      throw CommandFailure.failed(
          "Ringo lacks an older version, which cannot be inserted: remove the key's versions in Ringo");
    } else if (difference.hidesNewer() && !removesExtra) {
      throw CommandFailure.failed("Ringo has a newer version; --delete replaces it");
    }
    VersionCopier copier = new VersionCopier(source, target, progress);
    difference.missing().forEach(copier::copy);
    // Without versioning, the copy has replaced it.
    List<ListedVersion> extra =
        isTargetVersioned || difference.missing().isEmpty() ? difference.extra() : List.of();
    List<ListedVersion> removed = removesExtra ? extra : List.of();
    removed.forEach(
        version ->
            target
                .s3()
                .deleteObject(
                    it ->
                        it.bucket(target.name())
                            .key(version.key())
                            .versionId(version.idParameter())));
    difference
        .copies()
        .forEach(
            (original, copy) -> {
              if (!original.isMarker()) {
                copier.update(original, copy);
                progress.add(original.size());
              }
            });
    return new Result(
        difference.missing().size(),
        difference.copies().size(),
        removed.size(),
        extra.size() - removed.size(),
        0);
  }

  private void copySettings(Optional<ObjectLockConfiguration> lock) {
    S3Client to = target.s3();
    lock.ifPresent(target::setObjectLock);
    copySetting(
        "the bucket's tags",
        of -> of.s3().getBucketTagging(it -> it.bucket(of.name())).tagSet(),
        tags ->
            to.putBucketTagging(it -> it.bucket(target.name()).tagging(all -> all.tagSet(tags))));
    copySetting(
        "the CORS rules",
        of -> of.s3().getBucketCors(it -> it.bucket(of.name())).corsRules(),
        rules ->
            to.putBucketCors(
                it -> it.bucket(target.name()).corsConfiguration(all -> all.corsRules(rules))));
    // If both stores expired versions, their histories would differ at the next run.
    copySetting(
        "the lifecycle rules (disabled until you enable them)",
        of ->
            of.s3().getBucketLifecycleConfiguration(it -> it.bucket(of.name())).rules().stream()
                .map(rule -> rule.toBuilder().status(ExpirationStatus.DISABLED).build())
                .toList(),
        rules ->
            to.putBucketLifecycleConfiguration(
                it -> it.bucket(target.name()).lifecycleConfiguration(all -> all.rules(rules))));
    copySetting(
        "the policy for public access",
        of -> of.s3().getBucketPolicy(it -> it.bucket(of.name())).policy(),
        policy -> {
          if (result.extra() > 0) {
            throw CommandFailure.failed(
                "it would publish objects that only Ringo has: set it yourself");
          }
          to.putBucketPolicy(
              it ->
                  it.bucket(target.name())
                      .policy(policy.replace(":::" + source.name(), ":::" + target.name())));
        });
  }

  /** Copies a setting, unless the target has its own. */
  private <T> void copySetting(String name, Function<RemoteBucket, T> read, Consumer<T> write) {
    add(
        attempt(
            name,
            () -> {
              Optional<T> setting = RemoteBucket.ifSet(() -> read.apply(source));
              if (setting.isPresent() && RemoteBucket.ifSet(() -> read.apply(target)).isEmpty()) {
                write.accept(setting.get());
                System.err.println("ringo import: copied " + name);
              }
              return Result.NONE;
            }));
  }

  /** Reports a refusal and continues. A store that stays unreachable ends the import. */
  private Result attempt(String subject, Supplier<Result> step) {
    try {
      return step.get();
    } catch (S3Exception | CommandFailure e) {
      progress.clear();
      System.err.println("ringo import: " + subject + ": " + reasonOf(e));
      return Result.FAILURE;
    } catch (SdkException | UncheckedIOException e) {
      throw CommandFailure.failed(
          subject + ": " + reasonOf(e) + "; run the command again to resume");
    }
  }

  private static String reasonOf(RuntimeException failure) {
    return failure instanceof S3Exception refused
            && refused.awsErrorDetails() != null
            && refused.awsErrorDetails().errorMessage() != null
        ? refused.awsErrorDetails().errorMessage()
        : failure.getMessage();
  }
}
