openapi: 3.0.3
info:
  title: Ringo
  description: >-
    The HTTP gateway of Ringo. docs/http-api.md says it in words. HEAD is answered wherever GET is.
  version: '1'
  license:
    name: Apache-2.0
security:
  - {}
  - token: []
paths:
  /openapi.yaml:
    get:
      summary: This file
      responses:
        '200':
          description: This file
          content:
            application/yaml: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/tokens:
    get:
      summary: 'All tokens without their secrets, a line of JSON for each, and one at the end'
      responses:
        '200':
          description: Lines of JSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/tokens/{name}:
    post:
      summary: Creates a token
      parameters:
        - $ref: '#/components/parameters/token'
        - $ref: '#/components/parameters/readable'
        - $ref: '#/components/parameters/appendable'
        - $ref: '#/components/parameters/writable'
        - $ref: '#/components/parameters/administered'
        - $ref: '#/components/parameters/expires'
        - $ref: '#/components/parameters/requests'
        - $ref: '#/components/parameters/bytes'
        - $ref: '#/components/parameters/timeout'
      responses:
        '201':
          description: The token with its secret
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    delete:
      summary: Revokes a token
      parameters:
        - $ref: '#/components/parameters/token'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: It is revoked
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/data:
    get:
      summary: 'All domains, a line of JSON for each, and one at the end'
      parameters:
        - $ref: '#/components/parameters/sizes'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Lines of JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/data/{domain}:
    get:
      summary: 'All entries of a domain or its keys, and a mark at the end'
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/to'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/follow'
        - $ref: '#/components/parameters/keys'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/since'
        - $ref: '#/components/parameters/until'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'Lines of JSON, or entries in the format of Ringo'
          content:
            application/x-ndjson: {}
            application/octet-stream: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: 'Creates a domain (create), or puts many values (batch) or entries (restore)'
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/create'
        - $ref: '#/components/parameters/batch'
        - $ref: '#/components/parameters/restore'
        - $ref: '#/components/parameters/summary'
        - $ref: '#/components/parameters/replicas'
        - $ref: '#/components/parameters/nrepl'
        - $ref: '#/components/parameters/keycache'
        - $ref: '#/components/parameters/noindex'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
      requestBody:
        required: true
        content:
          application/json: {}
          application/x-ndjson: {}
          application/octet-stream: {}
      responses:
        '200':
          description: 'What was created, or a line of JSON for each item and one at the end'
          content:
            text/plain: {}
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
    delete:
      summary: Deletes a domain with all that it holds, for good
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'It is deleted, and its name is free'
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/rules/{domain}:
    get:
      summary: The rules of a domain
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The rules
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Changes the rules of a domain
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/keep'
        - $ref: '#/components/parameters/keepSize'
        - $ref: '#/components/parameters/lock'
        - $ref: '#/components/parameters/compliance'
        - $ref: '#/components/parameters/hold'
        - $ref: '#/components/parameters/release'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The rules after the change
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/data/{domain}/{key}:
    get:
      summary: 'All values of a key, or the first one (single)'
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/single'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/since'
        - $ref: '#/components/parameters/until'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'For each value its length in decimal, ok, and its bytes; with single the bytes alone; or JSON'
          content:
            application/octet-stream: {}
            application/json: {}
            application/x-ndjson: {}
        '206':
          description: The part that Range asks for
          content:
            application/octet-stream: {}
        '304':
          description: The caller has the value
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Adds the body as a value under a key
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/restore'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: 'Owner, chunk and entry id'
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    delete:
      summary: Erases all values of a key from the files of all nodes
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'How many values were counted in half of the timeout, and the nodes, all of which have erased them'
          content:
            text/plain: {}
        '202':
          description: The same if some nodes still have to erase them
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/erasures:
    get:
      summary: 'All erasures of keys, a line of JSON for each, and one at the end with the time that an erasure would get now'
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Lines of JSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/proofs/{domain}:
    get:
      summary: 'A proof of what a domain has, and with an earlier state that it was only added to'
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/chunk'
        - $ref: '#/components/parameters/entries'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A line of JSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/proofs/{domain}/{key}:
    get:
      summary: 'Proofs of the values of a key, a line of JSON for each chunk that has some, with its first 1,000 at most, up to 32 MiB in all'
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Lines of JSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/table/{table}:
    get:
      summary: 'All entries of a table, its keys or their number, and a mark at the end; or its changes, without an end'
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/watch'
        - $ref: '#/components/parameters/watchFrom'
        - $ref: '#/components/parameters/lastEventId'
        - $ref: '#/components/parameters/keys'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/size'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'Lines of JSON, with size one object, with watch events'
          content:
            application/x-ndjson: {}
            text/event-stream: {}
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
    post:
      summary: Creates a table
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/create'
        - $ref: '#/components/parameters/partitions'
        - $ref: '#/components/parameters/nrepl'
        - $ref: '#/components/parameters/tableReplicas'
        - $ref: '#/components/parameters/timeout'
      responses:
        '201':
          description: What was created
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
    delete:
      summary: Deletes a table with all that it holds, for good
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'It is deleted, and its name is free'
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
  /mon/table/{table}/{key}:
    get:
      summary: 'The value of a key. ETag is its version. Or its changes, without an end'
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/watch'
        - $ref: '#/components/parameters/watchFrom'
        - $ref: '#/components/parameters/lastEventId'
        - $ref: '#/components/parameters/ifNoneMatch'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'The bytes of the value, or JSON; with watch events'
          content:
            application/octet-stream: {}
            application/json: {}
            text/event-stream: {}
        '304':
          description: The caller has the value
        default:
          $ref: '#/components/responses/TableError'
    put:
      summary: Sets a key to the body
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatch'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: The new version
          content:
            application/json: {}
        '412':
          $ref: '#/components/responses/Conflict'
        default:
          $ref: '#/components/responses/TableError'
    delete:
      summary: Takes the value of a key away
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The version above which the next one of the key is
          content:
            application/json: {}
        '412':
          $ref: '#/components/responses/Conflict'
        default:
          $ref: '#/components/responses/TableError'
  /:
    get:
      summary: The console. Its files are below /page/
      responses:
        '200':
          description: HTML
          content:
            text/html: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/nodes:
    get:
      summary: The nodes in ring order
      parameters:
        - $ref: '#/components/parameters/detail'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: The same as get
      parameters:
        - $ref: '#/components/parameters/detail'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/health:
    get:
      summary: 'The state of the cluster: a word, a sentence, numbers, and what to do'
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /ready:
    get:
      summary: Whether this node reaches most of the others, and knows whether tokens are on
      responses:
        '200':
          description: It does
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/invitation:
    get:
      summary: The certificate authority of the cluster, for a new node that has an invitation
      parameters:
        - name: Ringo-Invitation
          in: header
          required: true
          schema: {type: string}
      responses:
        '200':
          description: The files ca.crt and ca.key
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /alive:
    get:
      summary: Answers while the node serves
      responses:
        '200':
          description: The node serves
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /metrics:
    get:
      summary: Figures of this node and of the cluster for Prometheus
      responses:
        '200':
          description: The text format of Prometheus, or that of OpenMetrics if the request accepts it
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/load:
    get:
      summary: Puts, gets and their latency of the last 5 minutes or the last hour, by node
      parameters:
        - $ref: '#/components/parameters/hour'
        - $ref: '#/components/parameters/last'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/reset:
    get:
      summary: Nothing; there are no caches to drop
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: The same as get
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/domains/domain:
    get:
      summary: 'The copies of the chunks of a domain (name), or what those of a chunk know of themselves (id)'
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/detail'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: The same as get
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/detail'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/domains/node:
    get:
      summary: The copies on a node
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/detail'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: The same as get
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/detail'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/domains/reset:
    get:
      summary: Nothing; there are no caches to drop
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: The same as get
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/leave:
    get:
      summary: 'Whether the node leaves, and what it waits for'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Has the node leave the cluster in good order
      parameters:
        - $ref: '#/components/parameters/command'
      responses:
        '202':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/forget:
    post:
      summary: Has the cluster go on without a node that is lost
      parameters:
        - $ref: '#/components/parameters/command'
        - name: name
          in: query
          required: true
          schema:
            type: string
      responses:
        '202':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/scrub:
    get:
      summary: How far all nodes are with reading their copies through
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: 'Has all nodes read their copies on disk through, and mend them'
      parameters:
        - $ref: '#/components/parameters/command'
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
  parameters:
    domain:
      in: path
      name: domain
      description: 'A name of 1 to 1024 bytes, percent-encoded'
      required: true
      schema:
        type: string
    table:
      in: path
      name: table
      description: 'A name of 1 to 1024 bytes, percent-encoded'
      required: true
      schema:
        type: string
    key:
      in: path
      name: key
      description: 'A key of 1 to 4096 bytes, percent-encoded'
      required: true
      schema:
        type: string
    from:
      in: query
      name: from
      description: 'Where to begin, as next said it: CHUNK:INDEX'
      schema:
        type: string
    to:
      in: query
      name: to
      description: 'The number of the chunk before which to end'
      schema:
        type: integer
        minimum: 1
    last:
      in: query
      name: last
      description: 'The number of the last spans, of 5 s each; with hour up to 120, of 30 s each'
      schema:
        type: integer
        minimum: 1
        maximum: 120
    hour:
      in: query
      name: hour
      description: 'A flag: the last hour, in spans of 30 s'
      allowEmptyValue: true
      schema:
        type: string
    limit:
      in: query
      name: limit
      description: 'That many at most'
      schema:
        type: integer
    follow:
      in: query
      name: follow
      description: 'A flag. Goes on as new entries come'
      allowEmptyValue: true
      schema:
        type: string
    watch:
      in: query
      name: watch
      description: 'A flag. Changes of a table or a key as server-sent events'
      allowEmptyValue: true
      schema:
        type: string
    watchFrom:
      in: query
      name: from
      description: 'With watch: the id of the last event that the caller has. For all that is there start, of one key 0. Otherwise from now on'
      schema:
        type: string
    lastEventId:
      in: header
      name: Last-Event-ID
      description: 'With watch: the same as from, and counts before it'
      schema:
        type: string
    keys:
      in: query
      name: keys
      description: 'A flag. The keys alone, in the order of their bytes'
      allowEmptyValue: true
      schema:
        type: string
    prefix:
      in: query
      name: prefix
      description: 'With keys: how they begin, percent-encoded'
      schema:
        type: string
    after:
      in: query
      name: after
      description: 'With keys: the path of the key behind which they begin'
      schema:
        type: string
    since:
      in: query
      name: since
      description: 'Values that were put at this time or later, in RFC 3339 or seconds since 1970'
      schema:
        type: string
    until:
      in: query
      name: until
      description: 'Values that were put before this time, in RFC 3339 or seconds since 1970'
      schema:
        type: string
    sizes:
      in: query
      name: size
      description: 'A flag: entries and bytes of each domain too'
      allowEmptyValue: true
      schema:
        type: string
    size:
      in: query
      name: size
      description: 'A flag. The number of keys alone'
      allowEmptyValue: true
      schema:
        type: string
    partitions:
      in: query
      name: partitions
      description: 'Over how many owners the keys are spread'
      schema:
        type: integer
        minimum: 1
        maximum: 1024
    replicas:
      in: query
      name: replicas
      description: 'Total number of replicas. The default is ringo.domain.replicas'
      schema:
        type: integer
        minimum: 1
        maximum: 100
    tableReplicas:
      in: query
      name: replicas
      description: 'Total number of replicas, 1 to 100, or all for a replica on every node'
      schema:
        type: string
        pattern: '^(all|100|[1-9][0-9]?)$'
    ifMatch:
      in: header
      name: If-Match
      description: 'The version that the key has to have, as ETag gave it'
      schema:
        type: string
    ifNoneMatch:
      in: header
      name: If-None-Match
      description: 'Get: the version that the caller has. Put: * if the key is to have no value'
      schema:
        type: string
    read:
      in: query
      name: read
      description: 'any has the nearest copy answer'
      schema:
        type: string
    timeout:
      in: query
      name: timeout
      description: 'Milliseconds, 60000 at most'
      schema:
        type: integer
    token:
      in: path
      name: name
      description: 'The name of a token: 1 to 64 letters, digits, hyphens and underscores'
      required: true
      schema:
        type: string
    readable:
      in: query
      name: read
      description: 'Names that the token may read, and prefixes with *, percent-encoded and with commas'
      schema:
        type: string
    appendable:
      in: query
      name: append
      description: 'The same for domains that it may add values to'
      schema:
        type: string
    writable:
      in: query
      name: write
      description: 'The same for domains and tables that it may write to'
      schema:
        type: string
    administered:
      in: query
      name: admin
      description: 'The same for all rights'
      schema:
        type: string
    expires:
      in: query
      name: expires
      description: 'How long the token is valid, like 90d, 12h, 5m or 30s'
      schema:
        type: string
    requests:
      in: query
      name: requests
      description: 'Most requests a second on each node'
      schema:
        type: integer
    bytes:
      in: query
      name: bytes
      description: 'Most bytes a second on each node, on average. A running request is not slowed; later ones get 429'
      schema:
        type: integer
    keep:
      in: query
      name: keep
      description: 'How long values are kept, like 90d, 12h, 5m or 30s; off for good'
      schema:
        type: string
    keepSize:
      in: query
      name: keep-size
      description: 'How many bytes are kept, like 500GB; off for any number'
      schema:
        type: string
    lock:
      in: query
      name: lock
      description: 'Before this date nothing is removed, unless the lock is changed; off to end it'
      schema:
        type: string
    compliance:
      in: query
      name: compliance
      description: 'The same, but nobody can take an earlier date'
      schema:
        type: string
    hold:
      in: query
      name: hold
      description: 'A key that stays, percent-encoded'
      schema:
        type: string
    release:
      in: query
      name: release
      description: 'A key whose hold ends, percent-encoded'
      schema:
        type: string
    create:
      in: query
      name: create
      description: 'A flag. Creates the domain'
      allowEmptyValue: true
      schema:
        type: string
    batch:
      in: query
      name: batch
      description: 'A flag. The body has many values'
      allowEmptyValue: true
      schema:
        type: string
    restore:
      in: query
      name: restore
      description: 'For administrators: the entries of the body, as a read of a domain gives them, keep their ids and times. For one value it is the id'
      allowEmptyValue: true
      schema:
        type: string
    summary:
      in: query
      name: summary
      description: 'A flag, with batch. One answer at the end: 200 if all values are stored, otherwise an error'
      allowEmptyValue: true
      schema:
        type: string
    nrepl:
      in: query
      name: nrepl
      description: 'For clients of the original Ringo: the number of replicas minus one, 0 to 99. Cannot be combined with replicas'
      schema:
        type: integer
    keycache:
      in: query
      name: keycache
      description: 'A flag, kept with the domain'
      allowEmptyValue: true
      schema:
        type: string
    noindex:
      in: query
      name: noindex
      description: 'A flag, kept with the domain'
      allowEmptyValue: true
      schema:
        type: string
    single:
      in: query
      name: single
      description: 'A flag. The first value only'
      allowEmptyValue: true
      schema:
        type: string
    chunk:
      in: query
      name: chunk
      description: 'The number of the chunk in an earlier proof, 0 by default'
      schema:
        type: integer
    entries:
      in: query
      name: entries
      description: 'The entries of that chunk in the earlier proof'
      schema:
        type: integer
    detail:
      in: query
      name: detail
      description: 'A flag. Objects with more in them'
      allowEmptyValue: true
      schema:
        type: string
    name:
      in: query
      name: name
      description: 'A domain, or a node'
      schema:
        type: string
    id:
      in: query
      name: id
      description: 'A chunk, 0x and hex digits, or decimal'
      schema:
        type: string
    idempotencyKey:
      in: header
      name: Idempotency-Key
      description: '1 to 128 bytes (117 for a batch). A put that repeats it within 10 minutes is stored once'
      schema:
        type: string
    command:
      in: header
      name: Ringo-Command
      description: 'leave or scrub'
      schema:
        type: string
  responses:
    Error:
      description: 'An error. Those of the Erlang gateway are JSON strings, all others this object'
      content:
        text/plain:
          schema:
            $ref: '#/components/schemas/Error'
    TableError:
      description: An error
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    Conflict:
      description: 'The key has another version, which ETag and version tell; 0 if it has no value'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
  schemas:
    Error:
      type: object
      required: [code, message]
      properties:
        message:
          description: 'What is wrong, and what is right. It may change'
          type: string
        version:
          description: 'Of a version-conflict, the version that the key has, 0 if it has no value'
          type: integer
        code:
          description: It does not change
          type: string
          enum:
            - bad-condition
            - bad-escape
            - bad-idempotency-key
            - bad-invitation
            - bad-item
            - bad-key
            - bad-parameter
            - body-cut-off
            - body-too-slow
            - busy
            - cross-site
            - damaged
            - domain-too-long
            - forbidden
            - full
            - idempotency-key-reused
            - internal
            - invalid
            - is-a-domain
            - is-a-table
            - length-required
            - locked
            - method-not-allowed
            - no-nodes
            - no-such-domain
            - no-such-key
            - no-such-path
            - no-such-table
            - no-such-token
            - outcome-unknown
            - range-not-satisfiable
            - table-exists
            - timeout
            - token-exists
            - too-many-connections
            - too-many-requests
            - unauthorized
            - unavailable
            - unreadable
            - unsupported-encoding
            - unsupported-type
            - uri-too-long
            - value-too-large
            - version-conflict
            - wrong-host
