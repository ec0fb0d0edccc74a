package dev.ringo.http.s3.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ChecksumAlgorithmTest {

  @ParameterizedTest
  @CsvSource({
    "CRC32, cbf43926",
    "CRC32C, e3069283",
    "CRC64NVME, ae8b14860a799888",
    "SHA1, f7c3bc1d808e04732adf679965ccc34ca7ae3441"
  })
  void theCheckValuesAreThePublishedOnes(ChecksumAlgorithm algorithm, String expected) {
    assertThat(HexFormat.of().formatHex(algorithm.newDigest().digest("123456789".getBytes(UTF_8))))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource(names = {"CRC32", "CRC32C", "CRC64NVME"})
  void theCrcsOfPartsCombineToThatOfTheWhole(ChecksumAlgorithm algorithm) {
    byte[] whole = new byte[300];
    new Random(1).nextBytes(whole);
    MessageDigest crc = algorithm.newDigest();
    for (int cut = 0; cut <= whole.length; cut++) {
      byte[] first = crc.digest(Arrays.copyOf(whole, cut));
      crc.update(whole, cut, whole.length - cut);
      assertThat(algorithm.combine(first, crc.digest(), whole.length - cut))
          .isEqualTo(crc.digest(whole));
    }
  }
}
