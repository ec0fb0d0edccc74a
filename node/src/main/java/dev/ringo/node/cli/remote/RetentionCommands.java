package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.JsonOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command for the retention policy of a domain. */
public final class RetentionCommands {

  /** The retention options, shared with 'ringo create'. */
  static final class RetentionOptions {

    @Option(
        names = "--keep",
        paramLabel = "AGE",
        description = "Values expire at this age, like 90d, 12h, 5m or 30s.")
    private String age;

    @Option(
        names = "--keep-size",
        paramLabel = "SIZE",
        description = "The oldest values expire when the domain exceeds this size, like 500GB.")
    private String size;

    /** Sets the retention policy of a new domain. Has no effect without these options. */
    void apply(String domain, GatewayClient gateway) {
      if (age != null || size != null) {
        try {
          gateway.post(path(domain, this, Map.of())).map();
        } catch (CommandFailure e) {
          throw e.withHint(
              " (the domain is created, but keeps all values: 'ringo retention' changes that)");
        }
      }
    }
  }

  private RetentionCommands() {}

  @Command(
      name = "retention",
      description =
          "Prints or changes the retention policy of a domain. Locks and legal holds"
              + " prevent the removal of values. Pass 'off' to disable an option.",
      footer = {
        "  ringo retention archive",
        "  ringo retention archive --keep 90d --keep-size 500GB",
        "  ringo retention archive --lock 2030-12-31",
        "  ringo retention archive --hold invoice-7"
      })
  static void retention(
      @Parameters(paramLabel = "DOMAIN", description = "An existing domain.") String domain,
      @Mixin RetentionOptions keep,
      @Option(
              names = "--lock",
              paramLabel = "DATE",
              description = "Nothing is removed before this date, unless you change it.")
          String lock,
      @Option(
              names = "--compliance",
              paramLabel = "DATE",
              description = "Like --lock, but not even an administrator can shorten it.")
          String compliance,
      @Option(names = "--hold", paramLabel = "KEY", description = "Puts a key under a legal hold.")
          String hold,
      @Option(
              names = "--release",
              paramLabel = "KEY",
              description = "Releases the legal hold on a key.")
          String release,
      @Mixin GatewayClient gateway,
      @Mixin JsonOption json) {
    Map<String, String> others = new LinkedHashMap<>();
    others.put("lock", lock);
    others.put("compliance", compliance);
    others.put("hold", hold);
    others.put("release", release);
    String path = path(domain, keep, others);
    Map<?, ?> policy = (path.endsWith("?") ? gateway.get(path) : gateway.post(path)).map();
    json.report(
        policy.entrySet().stream()
            .map(rule -> "%-11s%s".formatted(rule.getKey(), rule.getValue()))
            .collect(Collectors.joining("\n")),
        policy);
    if (hold != null && !gateway.request("HEAD", Paths.item(domain, hold) + "?single").isFound()) {
      System.err.println(
          "ringo retention: the key '%s' has no values yet; the hold applies to future values"
              .formatted(hold));
    }
  }

  private static String path(String domain, RetentionOptions keep, Map<String, String> others) {
    Map<String, String> parameters = new LinkedHashMap<>(others);
    parameters.put("keep", keep.age);
    parameters.put("keep-size", keep.size);
    parameters.values().removeIf(Objects::isNull);
    return Paths.retention(domain)
        + "?"
        + parameters.entrySet().stream()
            .map(RetentionCommands::text)
            .collect(Collectors.joining("&"));
  }

  private static String text(Entry<String, String> parameter) {
    return parameter.getKey() + "=" + Paths.encode(parameter.getKey(), parameter.getValue());
  }
}
