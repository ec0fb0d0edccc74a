package dev.ringo.node.server;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.Config;
import dev.ringo.http.auth.TokenSettings;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.InvitedNode;
import dev.ringo.node.server.tls.OwnCertificates;
import dev.ringo.rpc.tls.Authority;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.Invitation;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of a node that other machines can reach. If the node's directory has none, the
 * node creates them: with the certificate authority of the node that invited it, or with a new one
 * if it is the first node of its cluster.
 */
public final class Encryption {

  private static final Logger LOG = LoggerFactory.getLogger(Encryption.class);
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);
  private static final Duration WARN_BEFORE = Duration.ofDays(14);
  private static final Duration WARN_AGAIN = Duration.ofDays(1);

  private final Path directory;
  private final NodeAddress address;

  /** Whether this start created the certificate authority. */
  private final boolean isNew;

  private Instant warned = Instant.MIN;

  private Encryption(Path directory, NodeAddress address, boolean isNew) {
    this.directory = directory;
    this.address = address;
    this.isNew = isNew;
  }

  /**
   * Creates the missing certificates. Returns empty if the node does not use encryption.
   *
   * @param mayBegin whether the node may begin a cluster
   */
  public static Optional<Encryption> prepare(
      Config config, NodeAddress address, boolean mayBegin, Optional<Invitation> invitation) {
    String named = config.getString("ringo.tls.directory");
    if (named.isEmpty() || !TokenSettings.of(config).isOn()) {
      checkOpen(config.getBoolean("ringo.tls.insecure"), address, named.isEmpty());
    }
    if (named.isEmpty()) {
      return Optional.empty();
    }
    Path directory = Path.of(named);
    try {
      boolean isNew = !Authority.hasCertificates(directory);
      if (isNew) {
        authority(directory, mayBegin, invitation).writeFirst(directory, invitation.isPresent());
      }
      Encryption made = new Encryption(directory, address, isNew && invitation.isEmpty());
      made.renew();
      Certificates.in(directory);
      return Optional.of(made);
    } catch (IOException e) {
      throw CommandFailure.failed(directory + ": " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(e.getMessage());
    }
  }

  /** Refuses a reachable node without encryption or tokens, unless the settings allow it. */
  private static void checkOpen(boolean isInsecure, NodeAddress address, boolean isPlain) {
    if (isInsecure) {
      LOG.warn(
          "Insecure: whoever reaches {} can read and change everything{}",
          address.host(),
          isPlain ? ", and see what others send" : "");
    } else if (!address.isLoopback()) {
      throw CommandFailure.usage(
          (isPlain
                  ? "--host %s: other machines can reach this node, and an in-memory node has nowhere"
            + " to store certificates. Specify a directory with --tls DIR, or disable"
            + " encryption with --insecure"
                  : "--host %s: other machines reach this node, and ringo.http.tokens = off lets all"
                      + " of them read and change everything. If you want that, add --insecure")
              .formatted(address.host()));
    }
  }

  private static Authority authority(
      Path directory, boolean mayBegin, Optional<Invitation> invitation) throws IOException {
    if (invitation.isPresent()) {
      return InvitedNode.fetch(invitation.get());
    }
    if (!mayBegin) {
      throw CommandFailure.usage(
          ("%s has no certificates, which this node needs to join others. 'ringo invite' on"
            + " one of them prints an invitation for --invitation. If they have no certificates"
            + " either, add --insecure. To enable encryption, stop all nodes, and give each the"
            + " same ca.crt and ca.key")
              .formatted(directory));
    }
    return OwnCertificates.newAuthority();
  }

  private void renew() throws IOException {
    Optional<Authority> authority = Authority.in(directory);
    if (authority.isPresent()) {
      OwnCertificates.renew(directory, authority.get(), address.host());
    }
  }

  /** Renews the certificate before it expires, and loads changed files. */
  void keep(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(
            LOOK_AGAIN,
            LOOK_AGAIN,
            this::look,
            system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  private void look() {
    try {
      renew();
    } catch (IOException | RuntimeException e) {
      LOG.error("The certificate in {} cannot be renewed: {}", directory, e.toString());
    }
    X509Certificate inForce = Certificates.in(directory).certificate();
    Instant end = inForce.getNotAfter().toInstant();
    Instant now = Instant.now();
    if (now.plus(WARN_BEFORE).isAfter(end) && now.minus(WARN_AGAIN).isAfter(warned)) {
      warned = now;
      LOG.warn("The certificate in {} expires at {}: replace it", directory, end);
    }
  }

  /**
   * Prints the command with which the next node joins, if this one created the authority.
   *
   * @param data the parent of the directories of this machine's nodes, if they are on disk
   */
  public void invite(Optional<Path> data, PrintStream out) {
    try {
      Optional<Authority> authority = Authority.in(directory);
      if (authority.isPresent()) {
        LastAddress.in(directory).write(address);
      }
      if (isNew) {
        out.println("To add another machine, run this on it within an hour:");
        String place =
            data.map(parent -> "--data $(./ringo create-node " + quoted(parent) + ")")
                .orElse("--tls tls");
        out.println(
            "./ringo start " + place + " --invitation " + invitation(authority.get(), address));
        out.flush();
      }
    } catch (IOException e) {
      LOG.warn("{}: {}", directory, e.toString());
    }
  }

  /** Returns a path as one word of a shell's command. */
  private static String quoted(Path path) {
    String text = path.toString();
    return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Returns an invitation to the node that last used a directory of certificates. */
  public static Invitation invitation(Path directory) throws IOException {
    Optional<Authority> authority = Authority.in(directory);
    Optional<NodeAddress> last = LastAddress.in(directory).read();
    if (authority.isEmpty() || last.isEmpty()) {
      throw CommandFailure.failed(
          directory + " does not contain the CA's private key; provide a certificate for the new node"
            + " instead");
    }
    return invitation(authority.get(), last.get());
  }

  private static Invitation invitation(Authority authority, NodeAddress from) throws IOException {
    return Invitation.by(authority, from.host(), from.port(), from.httpPort());
  }
}
