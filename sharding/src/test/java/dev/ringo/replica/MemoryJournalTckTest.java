package dev.ringo.replica;

import akka.persistence.CapabilityFlag;
import akka.persistence.japi.journal.JavaJournalSpec;
import com.typesafe.config.ConfigFactory;
import dev.ringo.replica.memory.MemoryJournal;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitRunner;

/** Akka's test suite for journals, without serialization, which is not used in memory. */
@RunWith(JUnitRunner.class)
public final class MemoryJournalTckTest extends JavaJournalSpec {

  private static final long serialVersionUID = 1L;

  public MemoryJournalTckTest() {
    super(
        ConfigFactory.parseString(
                "akka.actor.provider = local, akka.persistence.journal.plugin = "
                    + MemoryJournal.ID)
            .withFallback(ConfigFactory.load()));
  }

  @Override
  public CapabilityFlag supportsRejectingNonSerializableObjects() {
    return CapabilityFlag.off();
  }

  @Override
  public CapabilityFlag supportsSerialization() {
    return CapabilityFlag.off();
  }

  @Override
  public CapabilityFlag supportsMetadata() {
    return CapabilityFlag.on();
  }
}
