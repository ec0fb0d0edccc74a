package dev.ringo.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.Permission;
import dev.ringo.metadata.image.Token;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TokenHolderTest {
  private static TokenHolder reader(String... stored) {
    Token.Rights rights = new Token.Rights(List.of(stored), List.of(), List.of(), List.of());
    return TokenHolder.of("reader", new Token(Tokens.hash("secret"), rights, 0, 0, 0, 0));
  }

  @Test
  void aTokenOfTheFirstReleaseGainsNothing() {
    TokenHolder old = reader("photos/run/*");
    assertThat(old.mayAtSomeKey(Permission.READ, DomainName.of("photos"))).isFalse();
    assertThat(old.mayRead(DomainName.of("photos/run/1"))).isTrue();
    assertThat(KeyPrefix.fromStored("photos/run/*")).isEqualTo("photos%2Frun%2F*");
  }

  @Test
  void aSessionExpiresBeforeItsRole() {
    SessionTokens sessions = new SessionTokens(new MasterKey("key"));
    long now = Instant.now().getEpochSecond();
    for (long expires : List.of(now, now + 900)) {
      Session.Claims claims =
          new Session.Claims("id", "reader", "", null, null, "n", null, expires);
      assertThat(reader("*").in(sessions.seal(claims)).isExpired()).isEqualTo(expires == now);
    }
  }

  @Test
  void requestsInFlightSurviveOnlyAnUpdateThatRemovesNothing() {
    TokenHolder both = reader("logs", "*/photos/run/*");
    for (TokenHolder one : List.of(reader("logs"), reader("*/photos/run/*"))) {
      assertThat(both.hasGrantsOf(one)).isTrue();
      assertThat(one.hasGrantsOf(both)).isFalse();
    }
  }
}
