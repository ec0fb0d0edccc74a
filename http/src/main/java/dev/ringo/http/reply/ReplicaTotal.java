package dev.ringo.http.reply;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.ringo.model.TableOptions;

/** A replica count, which JSON has as a number, or as "all" for a table on every node. */
public record ReplicaTotal(int count) {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static ReplicaTotal parse(Object json) {
    String text = json.toString();
    return new ReplicaTotal(text.equals("all") ? TableOptions.ALL_NODES : Integer.parseInt(text));
  }

  public boolean isAllNodes() {
    return count == TableOptions.ALL_NODES;
  }

  @JsonValue
  Object json() {
    return isAllNodes() ? "all" : count;
  }

  @Override
  public String toString() {
    return json().toString();
  }
}
