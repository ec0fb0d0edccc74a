package dev.ringo.http.reply;

import java.util.List;

/** The reply of {@code /mon/ring/leave}, with the number of replicas that remain. */
public record LeaveReply(boolean leaving, int replicas, List<String> waitingFor) {}
