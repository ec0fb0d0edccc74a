package dev.ringo.node.backup;

import dev.ringo.format.backup.Encryption;
import dev.ringo.node.cli.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options for the backup location and encryption key. */
final class TargetOptions {

  @Parameters(
      index = "0",
      paramLabel = "TARGET",
      description = "The directory of the backups, or s3://BUCKET/PREFIX.")
  private String target;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The file with the key that encrypts, or decrypts, the backups.")
  private Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      defaultValue = "${env:AWS_ENDPOINT_URL}",
      description =
          "The URL of an S3-compatible server (default: AWS_ENDPOINT_URL, or Amazon S3). The"
              + " credentials and the region come from the AWS_* variables, a profile or a role.")
  private Optional<URI> endpoint = Optional.empty();

  Archive open() {
    Store store =
        target.startsWith(BucketStore.SCHEME)
            ? new BucketStore(target, endpoint, S3Clients.defaultCredentials())
            : new DirectoryStore(Path.of(target));
    return new Archive(store, keyFile.map(TargetOptions::encryptionWith));
  }

  private static Encryption encryptionWith(Path keyFile) {
    try {
      return Encryption.with(keyFile);
    } catch (IOException e) {
      throw CommandFailure.usage(e.getMessage());
    }
  }

  /** Returns the absolute path or URL of the backups. */
  String location() {
    return target.startsWith(BucketStore.SCHEME)
        ? target
        : Path.of(target).toAbsolutePath().normalize().toString();
  }

  @Override
  public String toString() {
    return target;
  }
}
