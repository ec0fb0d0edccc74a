package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.MalformedXmlException;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.DefaultRetention;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.Retention;
import dev.ringo.retention.PolicyChange;
import java.time.Period;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves the object lock configuration of buckets, and the retentions and holds of versions. */
record LockRequests(ObjectStore store) {
  private static final int MAX_YEARS = PolicyChange.MAX_COMPLIANCE_YEARS;
  private static final int MAX_DAYS = 365 * MAX_YEARS;

  @SuppressWarnings("JavaPeriodGetDays") // The period has either days or years.
  CompletionStage<HttpResponse> getConfiguration(S3Request request, Bucket bucket) {
    if (!bucket.policy().hasObjectLock()) {
      throw S3Error.OBJECT_LOCK_CONFIGURATION_NOT_FOUND.exception(
          "Object lock is not enabled for this bucket.");
    }
    XmlWriter xml =
        XmlWriter.document("ObjectLockConfiguration").add("ObjectLockEnabled", "Enabled");
    DefaultRetention.of(bucket.policy())
        .ifPresent(
            rule ->
                xml.start("Rule")
                    .start("DefaultRetention")
                    .add("Mode", rule.mode())
                    .add("Days", Optional.of(rule.period().getDays()).filter(days -> days > 0))
                    .add(
                        "Years", Optional.of(rule.period().getYears()).filter(years -> years > 0)));
    return completedFuture(S3Replies.xml(xml));
  }

  CompletionStage<HttpResponse> putConfiguration(S3Request request, Bucket bucket) {
    return put(
        request,
        "ObjectLockConfiguration",
        xml -> {
          if (!xml.allow("ObjectLockEnabled", "Rule")
              .requiredText("ObjectLockEnabled")
              .equals("Enabled")) {
            throw new MalformedXmlException("ObjectLockEnabled must be Enabled.");
          }
          return store.locks().configure(bucket, xml.child("Rule").map(LockRequests::defaultIn));
        });
  }

  private static DefaultRetention defaultIn(XmlElement rule) {
    XmlElement xml =
        rule.allow("DefaultRetention")
            .requiredChild("DefaultRetention")
            .allow("Mode", "Days", "Years");
    if (xml.child("Days").isPresent() == xml.child("Years").isPresent()) {
      throw new MalformedXmlException("DefaultRetention must contain either Days or Years.");
    }
    return new DefaultRetention(
        LockHeaders.parseMode(xml.requiredText("Mode"), S3Error.MALFORMED_XML),
        Period.of(count(xml, "Years", MAX_YEARS), 0, count(xml, "Days", MAX_DAYS)));
  }

  /** Returns 0 for an absent element. */
  private static int count(XmlElement parent, String name, int max) {
    try {
      Optional<Integer> count = parent.text(name).map(String::strip).map(Integer::valueOf);
      if (count.filter(it -> it < 1 || it > max).isPresent()) {
        throw S3Error.INVALID_RETENTION_PERIOD.exception(name + " must be 1 to " + max + ".");
      }
      return count.orElse(0);
    } catch (NumberFormatException e) {
      throw new MalformedXmlException(name + " must be an integer.");
    }
  }

  CompletionStage<HttpResponse> getRetention(S3Request request, Bucket bucket) {
    return get(
        request,
        bucket,
        lock ->
            lock.retention()
                .map(
                    it ->
                        XmlWriter.document("Retention")
                            .add("Mode", it.mode())
                            .add("RetainUntilDate", it.until().toString())));
  }

  CompletionStage<HttpResponse> putRetention(S3Request request, Bucket bucket) {
    LockHeaders.requireObjectLock(bucket);
    return put(
        request,
        "Retention",
        xml -> {
          xml.allow("Mode", "RetainUntilDate");
          Optional<Retention> retention =
              LockHeaders.parseRetention(
                  xml.text("Mode"), xml.text("RetainUntilDate"), S3Error.MALFORMED_XML);
          return store
              .locks()
              .setRetention(
                  bucket,
                  request.key(),
                  Arguments.version(request),
                  retention,
                  LockHeaders.bypassesGovernance(request));
        });
  }

  CompletionStage<HttpResponse> getLegalHold(S3Request request, Bucket bucket) {
    return get(
        request,
        bucket,
        lock ->
            lock.legalHold()
                .map(
                    isOn ->
                        XmlWriter.document("LegalHold").add("Status", LockHeaders.statusOf(isOn))));
  }

  CompletionStage<HttpResponse> putLegalHold(S3Request request, Bucket bucket) {
    LockHeaders.requireObjectLock(bucket);
    return put(
        request,
        "LegalHold",
        xml -> {
          boolean isOn =
              LockHeaders.parseHold(
                  xml.allow("Status").requiredText("Status"), S3Error.MALFORMED_XML);
          if (!isOn) {
            // Otherwise a hold would stop nobody who can delete.
            request.require(Permission.ADMIN);
          }
          return store
              .locks()
              .setLegalHold(bucket, request.key(), Arguments.version(request), isOn);
        });
  }

  private CompletionStage<HttpResponse> get(
      S3Request request, Bucket bucket, Function<ObjectLock, Optional<XmlWriter>> document) {
    LockHeaders.requireObjectLock(bucket);
    return store
        .locks()
        .get(bucket, request.key(), Arguments.version(request))
        .thenApply(document)
        .thenApply(
            xml ->
                S3Replies.xml(
                    xml.orElseThrow(
                        () ->
                            S3Error.NO_SUCH_OBJECT_LOCK_CONFIGURATION.exception(
                                "The version has no such lock."))));
  }

  private static CompletionStage<HttpResponse> put(
      S3Request request, String root, Function<XmlElement, CompletionStage<?>> change) {
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body -> change.apply(XmlElement.parse(body, root)).thenApply(done -> S3Replies.OK));
  }
}
