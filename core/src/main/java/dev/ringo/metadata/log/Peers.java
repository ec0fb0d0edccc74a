package dev.ringo.metadata.log;

import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * What a member has heard from the others and itself. Each map drops its least recently updated
 * entries.
 */
final class Peers {

  private static final int MAX_ENTRIES = 4096;

  private record Contact(Sender sender, long atMillis) {}

  private final LongSupplier clock;

  /** The last message from each voter id. Only stores are included. */
  private final Map<VoterId, Contact> contacts = new LinkedHashMap<>();

  /** When another member last mentioned each address. */
  private final Map<String, Long> mentioned = new LinkedHashMap<>();

  Peers(LongSupplier clock) {
    this.clock = clock;
  }

  void record(Sender sender) {
    Contact last = contacts.get(sender.voter().id());
    if (sender.store().isPresent()
        && (last == null || last.sender().voter().writes() <= sender.voter().writes())) {
      putBounded(contacts, sender.voter().id(), new Contact(sender, clock.getAsLong()));
    }
  }

  void mention(String address) {
    putBounded(mentioned, address, clock.getAsLong());
  }

  /**
   * Updates an insertion-ordered map with an entry per member, and drops the oldest if it is full.
   */
  static <K, V> void putBounded(Map<K, V> map, K key, V value) {
    map.remove(key);
    map.put(key, value);
    if (map.size() > MAX_ENTRIES) {
      map.remove(map.keySet().iterator().next());
    }
  }

  /** Whether a message or the image shows writes of a voter that this process of it lacks. */
  boolean isRolledBack(VoterProgress voter, ClusterImage image) {
    return last(voter.id()).map(Sender::voter).filter(voter::lacksWritesOf).isPresent()
        || image
            .find(voter.id())
            .map(StoreRegistration::voter)
            .filter(voter::lacksWritesOf)
            .isPresent();
  }

  /** Returns another address at which the sender's node has registered, and was heard recently. */
  Optional<String> originalOf(Sender sender, ClusterImage image) {
    return sender
        .store()
        .flatMap(store -> image.find(store.node()))
        .filter(
            it ->
                !it.location().address().equals(sender.address())
                    && wasHeardWithin(it.voter().id(), LogSettings.SILENCE_MILLIS))
        .flatMap(
            it ->
                last(it.voter().id()).map(Sender::address).filter(it.location().address()::equals));
  }

  Optional<Sender> last(VoterId voter) {
    return Optional.ofNullable(contacts.get(voter)).map(Contact::sender);
  }

  Optional<String> addressOf(VoterId voter, ClusterImage image) {
    return last(voter)
        .map(Sender::address)
        .or(() -> image.find(voter).map(it -> it.location().address()));
  }

  boolean wasHeardWithin(VoterId voter, long millis) {
    return contacts.containsKey(voter)
        && clock.getAsLong() - contacts.get(voter).atMillis() <= millis;
  }

  /** Returns the stores that were heard recently, the latest last. */
  List<Sender> running() {
    return contacts.values().stream()
        .filter(it -> isRecent(it.atMillis()))
        .map(Contact::sender)
        .toList();
  }

  /** Returns the addresses at which stores may run. */
  Stream<String> addresses(ClusterImage image) {
    mentioned.values().removeIf(at -> !isRecent(at));
    return Stream.of(
            running().stream().map(Sender::address),
            mentioned.keySet().stream(),
            image.stores().stream().map(it -> it.location().address()))
        .flatMap(some -> some);
  }

  private boolean isRecent(long atMillis) {
    return clock.getAsLong() - atMillis <= LogSettings.SILENCE_MILLIS;
  }
}
