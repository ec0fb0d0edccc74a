package dev.ringo.node.cli.proof;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.proof.GrowthProof;
import dev.ringo.proof.SignedState;
import dev.ringo.proof.ValuesProof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The output of {@code ringo prove}, with a line of JSON for each proof.
 *
 * @param values proofs of the values of a key, one for each chunk
 * @param growth proofs that entries of a domain were only added
 */
record ProofFile(List<ValuesProof> values, List<GrowthProof> growth) {

  private static final ObjectMapper STRICT =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  static ProofFile read(Path file) throws IOException {
    ProofFile proofs = new ProofFile(new ArrayList<>(), new ArrayList<>());
    try {
      for (String line : Files.readAllLines(file)) {
        if (STRICT.readTree(line).has("values")) {
          proofs.values.add(STRICT.readValue(line, ValuesProof.class));
        } else {
          proofs.growth.add(STRICT.readValue(line, GrowthProof.class));
        }
      }
    } catch (JsonProcessingException e) {
      throw CommandFailure.failed(
          "not proven: " + file + " is not as 'ringo prove' wrote it: " + e.getOriginalMessage());
    }
    if (proofs.values.isEmpty() && proofs.growth.isEmpty()) {
      throw CommandFailure.failed("not proven: " + file + " is empty");
    }
    return proofs;
  }

  /** Returns the newest state in the file. */
  SignedState newest() {
    return growth.isEmpty()
        ? values.get(values.size() - 1).signed()
        : growth.get(growth.size() - 1).signed();
  }
}
