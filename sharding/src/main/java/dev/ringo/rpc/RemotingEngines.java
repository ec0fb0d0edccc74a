package dev.ringo.rpc;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import dev.ringo.rpc.tls.Certificates;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import scala.Option;

/**
 * Encrypts Akka's remoting with the certificates of {@code ringo.tls.directory}. Created by Akka.
 * Any certificate from a trusted CA identifies a node; host names are not checked.
 */
public final class RemotingEngines implements SSLEngineProvider {

  private final Certificates certificates;

  public RemotingEngines(ActorSystem system) {
    certificates =
        Certificates.of(system.settings().config())
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "akka.remote.artery.transport = tls-tcp requires certificates: set"
                            + " ringo.tls.directory"));
    RemotingProxy.start(system, Optional.of(certificates));
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {

    return certificates.fromNode();
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return certificates.toNode(hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
