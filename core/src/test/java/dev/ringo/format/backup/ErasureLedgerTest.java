package dev.ringo.format.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ErasureLedgerTest {

  private static final byte[] KEY = {1};
  private static final EntryId ORIGINAL = new EntryId(0x6B01286C_00000001L);
  private static final EntryId RESTORED = ORIGINAL.afterCollision().movedTo(ORIGINAL.seconds() + 1);

  @Test
  void derivedIdsAreStable() {
    assertThat(RESTORED).hasToString("6B01286D24234425");
  }

  @Test
  void aVersionThatWasErasedUnderANewIdIsInDoubtInEarlierBackups() {
    ErasureLedger erasures = new ErasureLedger();
    String id = Erasure.idOf(0xc2, KEY, Optional.of(RESTORED));
    erasures.addErasures(Map.of(id, RESTORED.seconds()));
    erasures.addCreation("d", "c2");
    ErasureLedger ledger = erasures.scopedTo("cluster", "2026");
    ErasureLedger.Source earlier = new ErasureLedger.Source("d", "c1", "cluster", "2026");

    assertThat(ledger.isErased(earlier, KEY, ORIGINAL)).isTrue();
    assertThat(ledger.isCertainlyErased(earlier, KEY, ORIGINAL)).isFalse();
    assertThat(ledger.isErased(earlier, new byte[] {2}, ORIGINAL)).isFalse();
    assertThat(ledger.isErased(earlier, KEY, new EntryId(ORIGINAL.value() + 1))).isFalse();
    ErasureLedger.Source later = new ErasureLedger.Source("d", "c2", "cluster", "2026");
    assertThat(ledger.isErased(later, KEY, ORIGINAL)).as("the entry that kept the id").isFalse();
  }
}
