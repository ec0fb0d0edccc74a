package dev.ringo.http.s3.api;

import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Upload;
import java.util.Optional;

/** The token that created an upload. The permission to append covers only one's own uploads. */
final class Initiator {

  private static final String NAME = "initiator";

  private Initiator() {}

  static Attributes addTo(Attributes upload, S3Request creation) {
    return upload.with(NAME, creation.caller().name());
  }

  /**
   * Returns the upload, or throws AccessDenied if the caller is not its initiator and lacks a
   * permission.
   */
  static Upload check(S3Request request, Upload upload, Permission ofOthers) {
    boolean isInitiator =
        upload.attributes().get(NAME).equals(Optional.of(request.caller().name()));
    if (!isInitiator || !request.may(Permission.APPEND)) {
      request.require(ofOthers);
    }
    return upload;
  }
}
