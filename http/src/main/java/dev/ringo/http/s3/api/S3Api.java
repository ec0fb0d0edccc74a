package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.gateway.data.BucketEvents;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Handler;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.monitoring.Quotas;
import dev.ringo.objects.Bucket;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves the operations of {@link S3Route}. Thread-safe. */
public final class S3Api implements S3Handler {

  private final GatewayContext context;
  private final ObjectStore store;
  private final Quotas quotas;
  private final BucketRequests buckets;
  private final ListRequests listings;
  private final ObjectReads reads;
  private final ObjectWrites writes;
  private final MultipartRequests multipart;
  private final UploadListings uploads;
  private final ObjectDeletes deletes;
  private final TagRequests tags;
  private final LockRequests locks;
  private final DiskEncryption encryption;
  private final AclRequests acls;
  private final RuleRequests rules;
  private final RollbackRequests rollbacks;

  /** Creates the API with the options of its reads, given their timeout. */
  S3Api(GatewayContext context, DiskEncryption encryption, Function<Duration, GetOptions> options) {
    ObjectStore writer = context.objects().with(options.apply(context.timeouts().put()));
    this.context = context;
    this.store = context.objects().with(options.apply(context.timeouts().get()));
    this.quotas = context.quotas();
    this.buckets =
        new BucketRequests(
            context, context.objects().with(options.apply(context.timeouts().create())));
    this.listings = new ListRequests(store, context.budgets().replies());
    this.reads = new ObjectReads(context, store);
    this.writes = new ObjectWrites(context, writer);
    this.multipart = new MultipartRequests(context, writer);
    this.uploads = new UploadListings(store, context.budgets().replies());
    this.deletes = new ObjectDeletes(writer, context.materializer());
    this.locks = new LockRequests(writer);
    this.encryption = encryption;
    this.tags = new TagRequests(writer);
    this.acls = new AclRequests(store);
    this.rules = new RuleRequests(writer.buckets());
    this.rollbacks = new RollbackRequests(context, writer);
  }

  @Override
  public S3Operation route(S3Request request) {
    S3Route route = S3Route.of(request);
    encryption.check(request);
    Arguments.checkKey(request.key());
    return new S3Operation(
        route.operation(),
        route.permission(),
        route.scope(),
        authorized ->
            completedFuture(authorized)
                .thenCompose(handlerOf(route))
                .thenApply(reply -> encryption.confirm(request, reply))
                .exceptionallyCompose(S3Failures::rethrow));
  }

  @Override
  public CompletionStage<BucketRules> rulesOf(DomainName bucket) {
    return store
        .buckets()
        .find(bucket)
        .thenApply(Bucket::rules)
        .exceptionallyCompose(
            failure ->
                S3Failures.translate(failure)
                        .filter(
                            it ->
                                it.error() == S3Error.NO_SUCH_BUCKET
                                    || it.error() == S3Error.INVALID_BUCKET_STATE)
                        .isPresent()
                    ? completedFuture(BucketRules.NONE)
                    : S3Failures.rethrow(failure));
  }

  private Function<S3Request, CompletionStage<HttpResponse>> handlerOf(S3Route route) {
    return switch (route) {
      case LIST_BUCKETS -> buckets::list;
      case CREATE_BUCKET -> buckets::create;
      case HEAD_BUCKET -> buckets::head;
      case DELETE_BUCKET -> inBucket(buckets::delete);
      case GET_BUCKET_LOCATION -> buckets::location;
      case GET_BUCKET_VERSIONING -> inBucket(buckets::getVersioning);
      case PUT_BUCKET_VERSIONING -> inBucket(buckets::putVersioning);
      case GET_BUCKET_TAGGING -> inBucket(tags::getOfBucket);
      case PUT_BUCKET_TAGGING -> inBucket(tags::putOfBucket);
      case DELETE_BUCKET_TAGGING -> inBucket(tags::deleteOfBucket);
      case GET_BUCKET_ACL, GET_OBJECT_ACL -> inBucket(acls::get);
      case PUT_BUCKET_ACL, PUT_OBJECT_ACL -> inBucket(acls::put);
      case GET_BUCKET_CORS -> inBucket(rules::getCors);
      case PUT_BUCKET_CORS -> inBucket(rules::putCors);
      case DELETE_BUCKET_CORS -> inBucket(rules.applying(new PolicyChange.SetCors(List.of())));
      case GET_BUCKET_ENCRYPTION -> inBucket(encryption::get);
      case PUT_BUCKET_ENCRYPTION -> inBucket(encryption::put);
      case DELETE_BUCKET_ENCRYPTION -> inBucket(encryption::delete);
      case GET_BUCKET_LIFECYCLE -> inBucket(rules::getLifecycle);
      case PUT_BUCKET_LIFECYCLE -> inBucket(rules::putLifecycle);
      case DELETE_BUCKET_LIFECYCLE ->
          inBucket(rules.applying(new PolicyChange.SetLifecycle(List.of())));
      case GET_BUCKET_POLICY -> inBucket(rules::getPolicy);
      case PUT_BUCKET_POLICY -> inBucket(rules::putPolicy);
      case DELETE_BUCKET_POLICY -> inBucket(rules.applying(new PolicyChange.SetGrants(List.of())));
      case LIST_OBJECTS -> inBucket(listings::objects);
      case LIST_OBJECTS_V2 -> inBucket(listings::objectsV2);
      case LIST_OBJECT_VERSIONS -> inBucket(listings::versions);
      case LISTEN_BUCKET_NOTIFICATION ->
          inBucket((request, bucket) -> BucketEvents.listen(bucket, request.parameters(), context));
      case PLAN_ROLLBACK, ROLLBACK -> inBucket(rollbacks::serve);
      case LIST_DELETED_VERSIONS -> inBucket(listings::deleted);
      case PUT_OBJECT -> withinQuota(writes::put);
      case COPY_OBJECT -> withinQuota(writes::copy);
      case CREATE_MULTIPART_UPLOAD -> withinQuota(multipart::create);
      case UPLOAD_PART -> withinQuota(multipart::putPart);
      case UPLOAD_PART_COPY -> withinQuota(multipart::copyPart);
      case COMPLETE_MULTIPART_UPLOAD -> inBucket(multipart::complete);
      case ABORT_MULTIPART_UPLOAD -> inBucket(multipart::abort);
      case LIST_PARTS -> inBucket(uploads::parts);
      case LIST_MULTIPART_UPLOADS -> inBucket(uploads::uploads);
      case GET_OBJECT, HEAD_OBJECT -> inBucket(reads::get);
      case GET_OBJECT_ATTRIBUTES -> inBucket(reads::attributes);
      case DELETE_OBJECT -> inBucket(deletes::one);
      case DELETE_OBJECTS -> inBucket(deletes::many);
      case GET_OBJECT_LOCK_CONFIGURATION -> inBucket(locks::getConfiguration);
      case PUT_OBJECT_LOCK_CONFIGURATION -> inBucket(locks::putConfiguration);
      case GET_OBJECT_RETENTION -> inBucket(locks::getRetention);
      case PUT_OBJECT_RETENTION -> inBucket(locks::putRetention);
      case GET_OBJECT_LEGAL_HOLD -> inBucket(locks::getLegalHold);
      case PUT_OBJECT_LEGAL_HOLD -> inBucket(locks::putLegalHold);
      case GET_OBJECT_TAGGING -> inBucket(tags::getOfObject);
      case PUT_OBJECT_TAGGING -> inBucket(tags::putOfObject);
      case DELETE_OBJECT_TAGGING -> inBucket(tags::deleteOfObject);
    };
  }

  /** Like {@link #inBucket}, for an operation that adds data. */
  private Function<S3Request, CompletionStage<HttpResponse>> withinQuota(
      BiFunction<S3Request, Bucket, CompletionStage<HttpResponse>> handler) {
    return inBucket(
        (request, bucket) -> {
          Optional<String> refusal = quotas.refusal(bucket.name());
          if (refusal.isPresent()) {
            throw S3Error.QUOTA_EXCEEDED.exception(refusal.get());
          }
          return handler.apply(request, bucket);
        });
  }

  /** Finds the request's bucket first, so that no body is received for a missing one. */
  private Function<S3Request, CompletionStage<HttpResponse>> inBucket(
      BiFunction<S3Request, Bucket, CompletionStage<HttpResponse>> handler) {
    return request ->
        store
            .buckets()
            .find(request.domain())
            .thenCompose(
                bucket -> {
                  if (bucket.policy().isStandby() && !request.isRead()) {
                    throw S3Exception.of(Failure.STANDBY);
                  }
                  return handler.apply(request, bucket);
                });
  }
}
