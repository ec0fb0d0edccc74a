package dev.ringo.node.bulk;

import dev.ringo.http.reply.DomainLine;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.DomainCommands;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import java.util.Optional;

/** The domain or table that an import writes to. */
record Destination(
    String name, boolean isTable, boolean noindex, String creation, GatewayClient gateway) {

  static Destination of(String name, GatewayClient gateway) {
    boolean isTable = TablePuts.isTable(name, gateway);
    Optional<DomainLine> listed = DomainCommands.describe(name, gateway);
    boolean noindex = listed.filter(DomainLine::noindex).isPresent();
    String creation = listed.map(DomainCommands::creationIn).orElse("");
    return new Destination(name, isTable, noindex, creation, gateway);
  }

  Puts puts(String importId, Puts.Stored stored) {
    return isTable
        ? new TablePuts(gateway, name, stored)
        : new DomainPuts(gateway, name, importId, stored);
  }

  /** Whether the domain or table certainly has no entries, as in a new cluster. */
  boolean isEmpty() {
    try {
      return gateway
          .get((isTable ? Paths.table(name) : Paths.domain(name)) + "?keys&limit=1")
          .text()
          .startsWith("{\"end\":true,\"keys\":0}");
    } catch (CommandFailure unknown) {
      return false;
    }
  }
}
