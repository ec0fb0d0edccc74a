package dev.ringo.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CatalogExportTest {
  private MetadataImage image = MetadataImage.EMPTY;

  private boolean isExported(DomainRecord record) {
    MetadataImage before = image;
    image = record.applyTo(before, 0).orElseThrow();
    return CatalogExport.isAffectedBy(
        new MetadataDelta(before, image, Optional.of(List.of(record))));
  }

  @Test
  void onlyChangesOfExportedFieldsCauseAnExport() {
    DomainName name = DomainName.of("letters");
    assertThat(isExported(new DomainRecord.AddChunk(new ChunkInfo(name, 3, 2, false, false, 7))))
        .isFalse();
    for (PolicyChange change : List.of(PolicyChange.MARK_BUCKET, PolicyChange.first(1))) {
      assertThat(isExported(new DomainRecord.ChangePolicy(name, List.of(change), 0))).isTrue();
    }
    assertThat(
            isExported(
                new DomainRecord.DeleteDomain(name, false, Optional.empty(), Optional.empty())))
        .isTrue();
  }
}
