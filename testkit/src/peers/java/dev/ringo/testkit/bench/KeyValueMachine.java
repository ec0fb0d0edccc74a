package dev.ringo.testkit.bench;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** A map as a state machine of Ratis. A put begins with the length of its key, in two bytes. */
final class KeyValueMachine extends BaseStateMachine {

  private static final int LENGTH_BYTES = 2;

  private final Map<ByteString, ByteString> map = new ConcurrentHashMap<>();

  static Message put(byte[] key, byte[] value) {
    byte[] bytes = new byte[LENGTH_BYTES + key.length + value.length];
    bytes[0] = (byte) (key.length >> 8);
    bytes[1] = (byte) key.length;
    System.arraycopy(key, 0, bytes, LENGTH_BYTES, key.length);
    System.arraycopy(value, 0, bytes, LENGTH_BYTES + key.length, value.length);
    return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
  }

  static Message get(byte[] key) {
    return Message.valueOf(UnsafeByteOperations.unsafeWrap(key));
  }

  static byte[] value(Message answer) {
    ByteString content = answer.getContent();
    return content.isEmpty() ? null : content.toByteArray();
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    ByteString data = entry.getStateMachineLogEntry().getLogData();
    int length = (data.byteAt(0) & 0xff) << 8 | (data.byteAt(1) & 0xff);
    int end = LENGTH_BYTES + length;
    map.put(data.substring(LENGTH_BYTES, end), data.substring(end));
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    ByteString value = map.getOrDefault(request.getContent(), ByteString.EMPTY);
    return CompletableFuture.completedFuture(Message.valueOf(value));
  }
}
