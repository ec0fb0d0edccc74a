package dev.ringo.http.auth;

import com.typesafe.config.Config;
import dev.ringo.cluster.MetadataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of tokens.
 *
 * @param isOn whether this node turns tokens on for its cluster
 * @param adminSecret the secret in {@code ringo.http.admin-token-file}
 * @param masterKey the text in {@code ringo.http.s3.master-key-file}
 * @param directory the node's directory, for the first token of a new cluster
 */
public record TokenSettings(
    boolean isOn,
    Optional<String> adminSecret,
    Optional<String> masterKey,
    Optional<Path> directory) {

  private static final String ON = "ringo.http.tokens";
  private static final String ADMIN = "ringo.http.admin-token-file";
  static final String TLS = "ringo.tls.directory";

  /** Printable ASCII without spaces, which a header can carry. */
  private static final Pattern SECRET = Pattern.compile("[!-~]{32,}");

  /** Reads the settings. Fails with the key of an invalid one. */
  public static TokenSettings of(Config config) {
    String mode = config.getString(ON);
    boolean isOn =
        switch (mode) {
          case "on", "true" -> true;
          case "off", "false" -> false;
          case "auto" -> config.hasPath(TLS) && !config.getString(TLS).isEmpty();
          default ->
              throw new IllegalArgumentException(ON + " = " + mode + ": must be on, off or auto");
        };
    String file = config.getString(ADMIN);
    Optional<String> secret = file.isEmpty() ? Optional.empty() : Optional.of(read(file));

    return new TokenSettings(
        isOn, secret, MasterKey.configured(config), MetadataDirectory.of(config));
  }

  private static String read(String file) {
    try {
      String secret = Files.readString(Path.of(file)).strip();
      if (SECRET.matcher(secret).matches()) {
        return secret;
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(ADMIN + " = " + file + ": cannot be read: " + e, e);
    }
    throw new IllegalArgumentException(
        ("%s = %s: the file must contain at least 32 printable ASCII characters without"
                + " spaces, such as the output of 'openssl rand -hex 32'")
            .formatted(ADMIN, file));
  }
}
