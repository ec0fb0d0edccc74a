# Where Vector stores its read checkpoints.
data_dir: .

sources:
  app:
    type: file
    include: [app.log]

transforms:
  items:
    type: remap
    inputs: [app]
    # One batch item. The idempotency key deduplicates retried batches. Omit it above 5,000 events per second: nodes
    # cannot remember more keys for ten minutes.
    source: |
      event = parse_json(.message) ?? {}
      user = string(event.user) ?? ""
      if user == "" { user = "nobody" }
      . = {"key": user, "text": .message, "idempotency_key": uuid_v4()}

sinks:
  ringo:
    type: http
    inputs: [items]
    uri: "${RINGO_URL:-http://127.0.0.1:15000}/mon/data/events?batch&summary"
    encoding: {codec: json}
    framing: {method: newline_delimited}
    batch: {max_events: 500}
    # Lines count as read when they are stored.
    acknowledgements: {enabled: true}
