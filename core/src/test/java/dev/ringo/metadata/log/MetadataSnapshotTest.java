package dev.ringo.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.Token;
import dev.ringo.metadata.image.TokenRecord;
import dev.ringo.metadata.image.TrustRule;
import java.util.ArrayDeque;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MetadataSnapshotTest {

  @Test
  void aSnapshotKeepsTrustRules() {
    Token token = new Token("hash", Token.Rights.ALL, 1, 0, 0, 0);
    TrustRule rule = new TrustRule("id", "https://issuer", "audience", "claim", "value");
    MetadataImage image =
        new TokenRecord.EnableTokens(Optional.of(token))
            .applyTo(MetadataImage.EMPTY, 1)
            .flatMap(
                it -> new TokenRecord.SetTrust("admin", "hash", Optional.of(rule)).applyTo(it, 2))
            .orElseThrow();
    MetadataSnapshot none = MetadataSnapshot.NONE;
    MetadataSnapshot snapshot =
        new MetadataSnapshot(none.incarnation(), none.position(), image, none.segments(), 7);

    MetadataSnapshot read = MetadataSnapshot.take(new ArrayDeque<>(snapshot.toParts(50)));

    assertThat(read.image().tokens()).isEqualTo(image.tokens());
    assertThat(read.image().tokens().trustOf("admin")).contains(rule);
    assertThat(read.keyReleasedAt()).isEqualTo(7);
  }
}
