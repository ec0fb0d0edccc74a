package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SeedNodesTest {

  private static final Address SELF = address("127.0.0.1", 1);

  private static Address address(String host, int port) {
    return new Address("akka", "ringo", host, port);
  }

  private static List<Address> seedsOf(Address self, List<Endpoint> join) {
    return new SeedNodes(self, join).addresses();
  }

  private static List<Address> seeds(Endpoint... join) {
    return seedsOf(SELF, List.of(join));
  }

  @Test
  void withoutOthersANodeStartsAClusterOfItsOwn() {
    assertThat(seeds()).containsExactly(SELF);
    assertThat(seeds(new Endpoint("127.0.0.1", 1))).containsExactly(SELF);
  }

  @Test
  void onlyTheFirstOfAListStartsTheCluster() {
    Endpoint self = new Endpoint("127.0.0.1", 1);
    Endpoint other = new Endpoint("127.0.0.1", 2);
    assertThat(seeds(self, other)).containsExactly(SELF, address("127.0.0.1", 2));
    assertThat(seeds(other, self)).containsExactly(address("127.0.0.1", 2));
  }

  @Test
  void aHostIsKnownByItsNameToo() {
    assertThat(seeds(new Endpoint("localhost", 1))).containsExactly(SELF);
    assertThat(seeds(new Endpoint("localhost", 2))).containsExactly(address("127.0.0.1", 2));
  }

  @Test
  void theIpAddressIsTriedOnlyIfARunningNodeIgnoresItsName() {
    SeedNodes seeds = new SeedNodes(address("a.invalid", 1), List.of(new Endpoint("localhost", 2)));
    long minute = TimeUnit.MINUTES.toNanos(1);
    seeds.addAliases(node -> false, port -> false, 0);
    seeds.addAliases(node -> true, port -> true, minute);
    seeds.addAliases(node -> false, port -> true, 2 * minute);
    assertThat(seeds.addresses()).containsExactly(address("localhost", 2));

    assertThat(seeds.addAliases(node -> false, port -> true, 3 * minute)).isTrue();
    assertThat(seeds.addresses()).containsExactly(address("localhost", 2), address("127.0.0.1", 2));
  }

  @Test
  void aNameThatIsUnknownNowIsKept() {
    assertThat(seeds(new Endpoint("no-such-host.invalid", 2)))
        .containsExactly(address("no-such-host.invalid", 2));
  }

  @Test
  void twoUnknownNamesAreTwoHosts() {
    assertThat(seedsOf(address("a.invalid", 1), List.of(new Endpoint("b.invalid", 1))))
        .containsExactly(address("b.invalid", 1));
  }

  @Test
  void anIpv6AddressIsInBracketsForAkkaOnly() {
    Address self = address("[::1]", 1);
    assertThat(SeedNodes.endpointOf(self)).isEqualTo(new Endpoint("::1", 1)).hasToString("[::1]:1");
    assertThat(seedsOf(self, List.of(new Endpoint("::1", 1)))).containsExactly(self);
    assertThat(seedsOf(self, List.of(new Endpoint("::1", 2)))).contains(address("[::1]", 2));
  }
}
