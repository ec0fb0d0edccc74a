package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import dev.ringo.replica.read.OwnerMessage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OwnerBudgetTest {

  @Test
  void aGrowingWindowEvictsTheLeastRecentlyUsedOwners() {
    OwnerBudget budget = new OwnerBudget(2 << 20);
    List<TestInbox<OwnerMessage>> owners =
        IntStream.range(0, 32).mapToObj(i -> TestInbox.<OwnerMessage>create("owner" + i)).toList();
    owners.forEach(it -> budget.touch(it.getRef(), 0));
    assertThat(owners).noneMatch(TestInbox::hasMessages);

    budget.remove(owners.get(1).getRef());
    // As large as three owners.
    budget.touch(owners.get(0).getRef(), 4096);
    assertThat(IntStream.range(0, 32).filter(i -> owners.get(i).hasMessages()))
        .containsExactly(2, 3);
  }
}
