package dev.ringo.http.log;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;

/** The proxies that may name a request's client in X-Forwarded-For. Never resolves a name. */
record TrustedProxies(Predicate<InetAddress> contains) {

  static TrustedProxies parse(List<String> ranges) {
    return new TrustedProxies(
        ranges.stream().map(TrustedProxies::range).reduce(any -> false, Predicate::or));
  }

  private static Predicate<InetAddress> range(String text) {
    String[] parts = text.split("/(?=\\d{1,3}$)", 2);
    InetAddress base = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    int bits = base == null ? 0 : base.getAddress().length * Byte.SIZE;
    int hostBits = parts.length == 1 ? 0 : bits - Integer.parseInt(parts[1]);
    if (base == null || hostBits < 0) {
      throw new IllegalArgumentException(
          "ringo.http.trusted-proxies: '" + text + "' is not an IP address or a CIDR range");
    }
    BigInteger network = new BigInteger(1, base.getAddress());
    return it ->
        it.getClass() == base.getClass()
            && new BigInteger(1, it.getAddress()).xor(network).bitLength() <= hostBits;
  }

  /** Returns the nearest hop that is not trusted. It could have forged the ones before it. */
  InetAddress client(InetAddress peer, String forwardedFor) {
    String[] hops = forwardedFor.split(",", -1);
    InetAddress client = peer;
    for (int i = hops.length - 1; i >= 0 && contains.test(client); i--) {
      InetAddress hop = NetUtil.createInetAddressFromIpAddressString(hops[i].strip());
      if (hop == null) {
        break;
      }
      client = hop;
    }
    return client;
  }
}
