package dev.ringo.request.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.format.Digests;
import dev.ringo.format.Metadata;
import dev.ringo.metadata.Catalog;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ValueLimits;
import dev.ringo.monitoring.Quotas;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.DefaultRetention;
import dev.ringo.objects.NativeValues;
import dev.ringo.objects.Versioning;
import dev.ringo.request.PolicyGate;
import dev.ringo.request.RequestsByName;
import dev.ringo.retention.Decision;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The puts of the native API, which name their domain as users do, and obey its policy.
 * Thread-safe.
 */
public record NativePuts(
    Catalog catalog, RequestsByName byName, PolicyGate gate, Quotas quotas, Puts puts) {

  private static final Failure HAS_ATTRIBUTES =
      new Failure(
          Reason.INVALID, "only the S3 API and restores can write the metadata field 'object'");

  private static final Failure APPEND_ONLY =
      new Failure(
          Reason.KEY_EXISTS,
          "the key has a value, and the bucket has no versioning: replacing it needs the permission 'write'");

  private record Put(
      byte[] key,
      Supplier<byte[]> md5,
      BiFunction<PutOptions, PutChecks, CompletionStage<PutResult>> send) {

    CompletionStage<PutResult> append(PutOptions options) {
      return send.apply(options, PutChecks.NONE);
    }

    PutOptions asNullVersion(PutOptions options) {
      return options.withMetadata(NativeValues.asNullVersion(options.metadata(), md5.get()));
    }
  }

  public CompletionStage<PutResult> put(
      DomainName domain, byte[] key, byte[] value, PutOptions options) {
    return byName.send(
        domain,
        options.timeout(),
        PutResult.NotStored::new,
        internalName ->
            putNative(
                internalName,
                key.length + Math.min(value.length, limits().inline()),
                options,
                new Put(
                    key,
                    () -> Digests.md5().digest(value),
                    (checked, checks) -> puts.put(internalName, key, value, checked, checks))));
  }

  public CompletionStage<PutResult> put(
      DomainName domain, byte[] key, SpooledBlob value, PutOptions options) {
    return puts.deleteAfter(
        byName.send(
            domain,
            options.timeout(),
            PutResult.NotStored::new,
            internalName ->
                putNative(
                    internalName,
                    0,
                    options,
                    new Put(
                        key,
                        value.value()::md5,
                        (checked, checks) -> puts.put(internalName, key, value, checked, checks)))),
        value);
  }

  public CompletionStage<PutResult> putStream(
      DomainName domain, byte[] key, Source<ByteString, ?> value, PutOptions options) {
    return puts.putStream(
        catalog.current(domain),
        value,
        bytes -> put(domain, key, bytes, options),
        blob -> put(domain, key, blob, options));
  }

  private CompletionStage<PutResult> putNative(
      DomainName domain, int bytes, PutOptions options, Put put) {
    return gate.put(domain, bytes, options, remaining -> putUnderPolicy(domain, remaining, put));
  }

  /**
   * Refuses forged attributes, which could remove versions. An entry that is restored to a bucket
   * records its id, because it may get a new one while other entries refer to the old one.
   */
  private CompletionStage<PutResult> putUnderPolicy(
      DomainName domain, PutOptions options, Put put) {
    if (catalog.policy(domain).isStandby()) {
      return completedFuture(new PutResult.NotStored(Failure.STANDBY));
    }
    // A restore must be complete: its later entries may delete the earlier ones.
    Optional<String> overQuota =
        options.id().isPresent() ? Optional.empty() : quotas.refusal(domain);
    if (overQuota.isPresent()) {
      return completedFuture(
          new PutResult.NotStored(new Failure(Reason.QUOTA_EXCEEDED, overQuota.get())));
    }
    Metadata metadata = options.metadata();
    boolean hasAttributes = !metadata.attributes().isEmpty();
    if (options.id().isPresent() && (hasAttributes || catalog.policy(domain).marksBucket())) {
      return put.append(
          options.withMetadata(
              Attributes.of(metadata).restoredFrom(options.id().get()).applyTo(metadata)));
    }
    if (hasAttributes) {
      return completedFuture(new PutResult.NotStored(HAS_ATTRIBUTES));
    }
    Bucket bucket = new Bucket(domain, catalog.policy(domain));
    return bucket.versioning() == Versioning.OFF
        ? replace(bucket.policy(), options, put)
        : put.append(withDefaultRetention(domain, options));
  }

  /**
   * Writes the null version, as an S3 put does. If it may not destroy a value, the key must have
   * none. A put in a sequence cannot have that condition, so it adds a version instead, or fails if
   * it may only append.
   */
  private CompletionStage<PutResult> replace(RetentionPolicy policy, PutOptions options, Put put) {
    Optional<Failure> refusal = checkReplacement(policy, options, put.key());
    if (refusal.isEmpty()) {
      PutChecks checks = new PutChecks(Optional.empty(), Optional.of(policy.lockEnd()));
      return put.send().apply(put.asNullVersion(options), checks);
    } else if (options.sequence().isPresent() && !options.isAppendOnly()) {
      return put.append(options);
    }
    return put.append(put.asNullVersion(options).ifAbsent())
        .thenApply(
            result ->
                result.equals(ConditionalPuts.KEY_EXISTS) && !options.isIfAbsent()
                    ? new PutResult.NotStored(refusal.get())
                    : result);
  }

  private Optional<Failure> checkReplacement(
      RetentionPolicy policy, PutOptions options, byte[] key) {
    if (options.isAppendOnly()) {
      return Optional.of(APPEND_ONLY);
    }
    Decision removal = policy.checkRemoval(Optional.of(key), catalog.timeReached());
    return removal == Decision.UNAVAILABLE
        ? Optional.of(Failure.LOCK_END_UNKNOWN)
        : policy.reasonOf(removal, Optional.of(key)).map(it -> new Failure(Reason.LOCKED, it));
  }

  private PutOptions withDefaultRetention(DomainName domain, PutOptions options) {
    RetentionPolicy policy = catalog.policy(domain);
    return policy.hasObjectLock()
        ? options.withMetadata(DefaultRetention.apply(policy, options.metadata()))
        : options;
  }

  public IncomingBlob receive(DomainName domain) throws IOException {
    return puts.receive(catalog.current(domain));
  }

  public ValueLimits limits() {
    return puts.limits();
  }
}
