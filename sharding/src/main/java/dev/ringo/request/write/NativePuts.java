package dev.ringo.request.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.format.Metadata;
import dev.ringo.metadata.Catalog;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ValueLimits;
import dev.ringo.monitoring.Quotas;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.DefaultRetention;
import dev.ringo.request.PolicyGate;
import dev.ringo.request.RequestsByName;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The puts of the native API, which name their domain as users do, and obey its policy.
 * Thread-safe.
 */
public record NativePuts(
    Catalog catalog, RequestsByName byName, PolicyGate gate, Quotas quotas, Puts puts) {

  private static final Failure HAS_ATTRIBUTES =
      new Failure(
          Reason.INVALID, "only the S3 API and restores can write the metadata field 'object'");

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
                checked -> puts.put(internalName, key, value, checked, PutChecks.NONE)));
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
                    checked -> puts.put(internalName, key, value, checked, PutChecks.NONE))),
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
      DomainName domain,
      int bytes,
      PutOptions options,
      Function<PutOptions, CompletionStage<PutResult>> put) {
    return gate.put(domain, bytes, options, remaining -> putUnderPolicy(domain, remaining, put));
  }

  /**
   * Refuses forged attributes, which could remove versions. An entry that is restored to a bucket
   * records its id, because it may get a new one while other entries refer to the old one.
   */
  private CompletionStage<PutResult> putUnderPolicy(
      DomainName domain, PutOptions options, Function<PutOptions, CompletionStage<PutResult>> put) {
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
      return put.apply(
          options.withMetadata(
              Attributes.of(metadata).restoredFrom(options.id().get()).applyTo(metadata)));
    }
    return hasAttributes
        ? completedFuture(new PutResult.NotStored(HAS_ATTRIBUTES))
        : put.apply(withDefaultRetention(domain, options));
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
