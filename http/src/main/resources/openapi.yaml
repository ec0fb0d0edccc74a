openapi: 3.0.3
info:
  title: Ringo
  description: Ringo's HTTP API; see docs/reference/http-api.md for a guide. Every GET operation also supports HEAD.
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
      summary: Lists tokens without their secrets, as NDJSON with an end marker
      parameters:
        - name: backup
          in: query
          description: Lists them like the entries of a table. Each `value` is a token with the hash of its secret
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Switches to the master key with which all nodes have been restarted
      parameters:
        - {name: rotate-master-key, in: query, required: true, allowEmptyValue: true, schema: {type: string}}
        - name: discard-old
          in: query
          description: Switches even if the key in use is lost. Its access keys stop working
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The `fingerprint` of the key in use, whether it has `changed`, and the tokens that have `lost` their access keys
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/tokens/{name}:
    post:
      summary: Creates a token, or replaces its permissions
      parameters:
        - $ref: '#/components/parameters/token'
        - $ref: '#/components/parameters/readable'
        - $ref: '#/components/parameters/appendable'
        - $ref: '#/components/parameters/writable'
        - name: purge
          in: query
          description: Grants write permission and the destruction of versions, in the format of `read`
          schema: {type: string}
        - $ref: '#/components/parameters/administered'
        - $ref: '#/components/parameters/expires'
        - $ref: '#/components/parameters/requests'
        - $ref: '#/components/parameters/bytes'
        - name: Ringo-Secret-Key
          in: header
          description: An existing S3 secret access key to keep
          schema: {type: string}
        - name: update
          in: query
          description: Replaces the permissions of an existing token, and keeps all else
          allowEmptyValue: true
          schema: {type: string}
        - name: trust
          in: query
          description: Sets the trust rule of an existing token from `issuer`, `audience`, `claim` and `value`, or removes it with `none`
          allowEmptyValue: true
          schema: {type: string}
        - {name: issuer, in: query, schema: {type: string}}
        - {name: audience, in: query, schema: {type: string}}
        - {name: claim, in: query, schema: {type: string}}
        - {name: value, in: query, schema: {type: string}}
        - {name: none, in: query, allowEmptyValue: true, schema: {type: string}}
        - name: s3
          in: query
          description: Fails unless the node can derive an S3 access key
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The token was updated
          content:
            text/plain: {}
        '201':
          description: The token with its secret, and `access_key_id` and `secret_access_key` if the node has a master key
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    put:
      summary: Restores a token from a backup, unless its name is taken
      parameters:
        - $ref: '#/components/parameters/token'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        description: A decoded `value` of `GET /mon/tokens?backup`
        content:
          application/octet-stream: {}
      responses:
        '201':
          description: The token was restored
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
          description: The token was revoked
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/data:
    get:
      summary: Lists domains and tables, as NDJSON with an end marker
      parameters:
        - $ref: '#/components/parameters/sizes'
        - name: confirmed
          in: query
          description: Asks all reachable nodes first. Adds `expired` and `retained` chunks to the domains, and `confirmed` and, with `name`, `deletions` to the end marker
          allowEmptyValue: true
          schema: {type: string}
        - name: usable
          in: query
          description: Adds the buckets for which the caller has only a key prefix or may only write, without their sizes and settings
          allowEmptyValue: true
          schema: {type: string}
        - name: ends
          in: query
          description: Adds `next`, a cursor from which there are no entries, and `retention` to idle domains
          allowEmptyValue: true
          schema: {type: string}
        - name: name
          in: query
          description: Lists only this domain or table
          schema: {type: string}
        - name: contains
          in: query
          description: Lists only names with this text, in any case
          schema: {type: string}
        - name: node
          in: query
          description: Lists only those with a replica on this node
          schema: {type: string}
        - name: limit
          in: query
          description: Lists only the first ones, and adds `matches` to the end marker
          schema: {type: integer, minimum: 1, maximum: 10000}
        - name: order
          in: query
          description: With `size`, lists the largest first, by `size` or `entries`
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON
          headers:
            Ringo-Inline-Max:
              description: The most bytes of a value in a batch of restored or mirrored entries
              schema: {type: integer}
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/data/{domain}:
    get:
      summary: Streams the entries or keys of a domain, followed by an end marker
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/to'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/follow'
        - $ref: '#/components/parameters/events'
        - $ref: '#/components/parameters/versions'
        - name: verify
          in: query
          description: >-
            A flag. As `versions`, but the node reads each value, and adds `readable`. Meanwhile it sends the line `{}`
            every few seconds
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/skipExpired'
        - $ref: '#/components/parameters/raw'
        - $ref: '#/components/parameters/keys'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/delimiter'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/since'
        - $ref: '#/components/parameters/until'
        - $ref: '#/components/parameters/partial'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON, or entries in the on-disk format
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
        - $ref: '#/components/parameters/unversioned'
        - $ref: '#/components/parameters/keep'
        - $ref: '#/components/parameters/keepSize'
        - $ref: '#/components/parameters/quota'
        - $ref: '#/components/parameters/lock'
        - $ref: '#/components/parameters/compliance'
        - $ref: '#/components/parameters/hold'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/unusedKey'
      requestBody:
        required: true
        content:
          application/json: {}
          application/x-ndjson: {}
          application/x-ringo-ordered-ndjson: {}
          application/octet-stream: {}
      responses:
        '200':
          description: >-
            The new domain's owner and chunk id, or one line of JSON per item and an end marker. If a batch stores no
            item, or none of its first 1,000, these lines have the status of their most severe error instead
          content:
            text/plain: {}
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
    delete:
      summary: Permanently deletes a domain and all its values
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Deleted; the name can be reused
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/s3/{domain}/{key}:
    get:
      summary: Serves the S3 operation with this method, target and query
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - {in: header, name: Ringo-Command, required: true, schema: {type: string, enum: [s3]}}
      responses:
        default:
          description: As in the S3 API
    put:
      summary: Serves the S3 operation with this method, target and query
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - {in: header, name: Ringo-Command, required: true, schema: {type: string, enum: [s3]}}
      responses:
        default:
          description: As in the S3 API
    post:
      summary: Serves the S3 operation with this method, target and query
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - {in: header, name: Ringo-Command, required: true, schema: {type: string, enum: [s3]}}
      responses:
        default:
          description: As in the S3 API
    delete:
      summary: Serves the S3 operation with this method, target and query
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - {in: header, name: Ringo-Command, required: true, schema: {type: string, enum: [s3]}}
      responses:
        default:
          description: As in the S3 API
  /mon/replicas/{domain}:
    get:
      summary: Returns the replica count of a domain or table
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with the count that applies in `replicas`
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Changes the replica count of a domain or table
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: query
          name: replicas
          required: true
          description: The total number of replicas, 1 to 100, or `all` for a table
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with the count that applies in `replicas`
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/coding/{domain}:
    get:
      summary: Returns the erasure coding of a domain, and its progress
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with `code`, `after`, `chunks` by status, `coded-bytes`, `saved-bytes`, and any `shortage` of nodes
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Has the closed chunks of a domain converted to erasure coding
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: query
          name: code
          required: true
          description: '`4+2`, `3+2`, or `off` to convert no further chunks'
          schema:
            type: string
        - in: query
          name: after
          description: The age of its newest entry from which a chunk is converted; `7d` by default
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with `code`, `after`, `chunks` by status, `coded-bytes`, `saved-bytes`, and any `shortage` of nodes
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/compression/{domain}:
    get:
      summary: Returns the compression of a domain, its progress and its sizes
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with `compression`, `logical-bytes`, `stored-bytes`, and `replicas` by status
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Has the closed chunks of a domain compressed or expanded
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: query
          name: compression
          required: true
          description: '`on` or `off`'
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with `compression`, `logical-bytes`, `stored-bytes`, and `replicas` by status
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/repair/{domain}:
    post:
      summary: Repairs the large value of the entry at a position from the body, which must have the same content
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: All reachable in-sync replicas have stored the value
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/subscriptions:
    get:
      summary: The lag of the subscriptions whose domains the token may read
      parameters:
        - in: query
          name: domain
          description: Selects the subscriptions of one domain
          schema:
            type: string
        - in: query
          name: after
          description: The field `after` of the previous page
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with up to 100 `subscriptions`, and `after` if more may follow
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/subscriptions/{domain}/{name}:
    put:
      summary: Reports how far a subscription has read
      description: A position that another token has reported is replaced only with `admin` for the domain
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: path
          name: name
          required: true
          description: The subscription's name in UTF-8, percent-encoded
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
        - in: query
          name: next
          required: true
          description: The cursor after the entries that it has taken
          schema:
            type: string
        - in: query
          name: creation
          description: The creation id that the domain must have, in hex
          schema:
            type: string
      responses:
        '200':
          description: The position is stored
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    delete:
      summary: Removes a subscription from the list
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: path
          name: name
          required: true
          description: The subscription's name in UTF-8, percent-encoded
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: JSON with the number of subscriptions that were `removed`
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/mirror:
    get:
      summary: Lists the domains and tables that the token may read, for `ringo mirror`
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON with `domain`, `path`, `creation`, `table`, `standby`, `next` and `revision`, and an end marker
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Records the lag of standbys, and why their mirror has stopped
      description: The body is an array of `path`, `lag_millis` and `problem`. A path for which the token lacks `admin` is ignored.
      requestBody:
        required: true
        content:
          application/json: {}
      responses:
        '200':
          description: The reports are stored
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/mirror/{domain}/{resource}:
    get:
      summary: Returns what a mirror copies or compares
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: path
          name: resource
          required: true
          schema:
            type: string
            enum: [settings, erasures, entries, removals, hashes, damage, end, position]
        - $ref: '#/components/parameters/creation'
        - $ref: '#/components/parameters/from'
        - in: query
          name: until
          description: With `entries`, the cursor at which they end
          schema:
            type: string
        - $ref: '#/components/parameters/limit'
      responses:
        '200':
          description: JSON; NDJSON for `erasures` and `hashes`; a binary format for `entries` and `removals`
          content:
            text/plain: {}
            application/x-ndjson: {}
            application/octet-stream: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Creates a standby, or adds the settings, erasures or entries of its source to it
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: path
          name: resource
          required: true
          schema:
            type: string
            enum: [settings, erasures, entries, removals, expiry, gaps]
        - $ref: '#/components/parameters/creation'
        - in: query
          name: level
          description: With `settings`, says that the standby has all earlier entries and erasures, so that it takes a compliance lock
          allowEmptyValue: true
          schema:
            type: string
        - in: query
          name: after
          description: With `entries` and `removals`, the position that the standby must have
          schema:
            type: string
        - in: query
          name: key
          description: With `entries`, makes the body the value of this key, instead of several small entries
          schema:
            type: string
        - in: query
          name: id
          description: With `key`, the id of the entry
          schema:
            type: string
        - in: query
          name: position
          description: With `key` or `gaps`, the cursor after the entry in the source
          schema:
            type: string
        - in: query
          name: closed
          description: With `gaps`, says that the standby no longer lacks the entry
          allowEmptyValue: true
          schema:
            type: string
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: JSON, with the new `position` for `entries`. For `erasures`, NDJSON whose last line is the end marker or an error
          content:
            text/plain: {}
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/promote/{domain}:
    post:
      summary: Makes a standby writable, and shuts its mirror out. Can be repeated, but not undone
      parameters:
        - $ref: '#/components/parameters/domain'
        - in: query
          name: incomplete
          description: Also promotes a standby that has never been level with its source
          allowEmptyValue: true
          schema: {type: string}
      responses:
        '200':
          description: All nodes accept writes
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/retention/{domain}:
    get:
      summary: Returns the retention policy of a domain
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The retention policy
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Updates the retention policy of a domain
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/keep'
        - $ref: '#/components/parameters/keepSize'
        - $ref: '#/components/parameters/quota'
        - $ref: '#/components/parameters/lock'
        - $ref: '#/components/parameters/compliance'
        - $ref: '#/components/parameters/hold'
        - $ref: '#/components/parameters/release'
        - $ref: '#/components/parameters/bucket'
        - $ref: '#/components/parameters/objectLock'
        - in: query
          name: bucket-rules
          description: For a restore, one of the comma-separated words in the field `bucket-rules`
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The updated retention policy
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/data/{domain}/{key}:
    get:
      summary: 'All values of a key, one of them (single, latest, version), or a list without bytes (versions)'
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/single'
        - $ref: '#/components/parameters/latest'
        - $ref: '#/components/parameters/readVersion'
        - $ref: '#/components/parameters/raw'
        - $ref: '#/components/parameters/versions'
        - $ref: '#/components/parameters/afterVersion'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatch'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/since'
        - $ref: '#/components/parameters/until'
        - $ref: '#/components/parameters/partial'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Each value as `<decimal length> ok <bytes>`, the raw bytes with `single` or `latest`, or JSON
          headers:
            Ringo-Stale:
              description: Present on this and all other reads if the node reaches no majority, and has read only its own replicas
              schema:
                type: boolean
            Ringo-Incomplete:
              description: Present if missing nodes may have more values, like `incomplete` in the JSON end marker
              schema:
                type: string
          content:
            application/octet-stream: {}
            application/json: {}
            application/x-ndjson: {}
        '206':
          description: The requested byte range
          content:
            application/octet-stream: {}
        '304':
          description: Not modified
        default:
          $ref: '#/components/responses/Error'
    put:
      summary: Adds the body as a value under a key, which may have plain slashes. In a bucket without versioning, replaces the value
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/metadata'
        - $ref: '#/components/parameters/eventTime'
        - $ref: '#/components/parameters/restore'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/unusedKey'
        - $ref: '#/components/parameters/ifAbsent'
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: 'The value is stored: its `id`, `chunk` and `owner`'
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Like PUT, with the replies of the Erlang gateway
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/metadata'
        - $ref: '#/components/parameters/eventTime'
        - $ref: '#/components/parameters/restore'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/unusedKey'
        - $ref: '#/components/parameters/ifAbsent'
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: Owner, chunk and entry id
          content:
            text/plain: {}
        '404':
          description: The domain does not exist, and nothing is stored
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
          description: >-
            All nodes have erased the key. Lists the nodes, and the number of `values`, which is only a lower bound
            if `values_exact` is false. If `backups_need_sync` is true, a restore into another cluster can bring the
            values back until the next `ringo backup` or `ringo erasures --sync`
          content:
            text/plain: {}
        '202':
          description: Like 200, but some nodes have not finished erasing
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/versions/{domain}/{key}:
    post:
      summary: Like a put to /mon/data, but gateways that would ignore its condition refuse it
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/metadata'
        - $ref: '#/components/parameters/eventTime'
        - $ref: '#/components/parameters/restore'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/unusedKey'
        - $ref: '#/components/parameters/ifAbsent'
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
      summary: Erases one version of a key from the files of all nodes
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/timeout'
        - name: version
          in: query
          required: true
          description: The entry id, in hex. If the key has no such version, the reply is 404 `no-such-key`
          schema:
            type: string
      responses:
        '200':
          description: Like the reply to the erasure of a key, with the `version`. `values` is 0 if it is repeated
          content:
            text/plain: {}
        '202':
          description: Like 200, but some nodes have not finished erasing
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/erasures:
    get:
      summary: >-
        Lists erasures as NDJSON.
        The end marker has the timestamp that a new erasure would get
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/proofs/{domain}:
    get:
      summary: >-
        Returns a proof of a domain's contents and, given an earlier state, that it has only been appended to.
        A line with the field `incomplete` says why values may be missing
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
      summary: >-
        Returns inclusion proofs for a key's values, one line of JSON per chunk, limited to the first 1,000 values per
        chunk and 32 MiB in total. A line with the field `incomplete` says why values may be missing
      parameters:
        - $ref: '#/components/parameters/domain'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON
          content:
            application/x-ndjson: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ttl/{table}:
    get:
      summary: Returns the default time to live of a table
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: '`ttl` in seconds, or null'
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
    post:
      summary: Changes the default time to live of a table, for later puts
      parameters:
        - $ref: '#/components/parameters/table'
        - name: ttl
          in: query
          required: true
          description: Whole seconds up to 100 years, or `none`
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: '`ttl` in seconds, or null'
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
  /mon/table/{table}:
    get:
      summary: Lists the entries or keys of a table, counts its keys, or watches it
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
        - $ref: '#/components/parameters/partition'
        - name: versions
          in: query
          description: A flag. Lists the entries with the `sha256` of each value in place of its bytes
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/partial'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: NDJSON with an end marker, one object with `size`, or server-sent events with `watch`
          content:
            application/x-ndjson: {}
            text/event-stream: {}
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
    post:
      summary: 'Creates a table (create), sets many keys (batch), or reads many keys (get)'
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/create'
        - $ref: '#/components/parameters/batch'
        - $ref: '#/components/parameters/summary'
        - name: get
          in: query
          description: A flag. The body is a JSON array of up to 10,000 keys and 1 MiB, each a string or an object with `key` or `path`
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/deadline'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/partial'
        - $ref: '#/components/parameters/partitions'
        - $ref: '#/components/parameters/nrepl'
        - $ref: '#/components/parameters/tableReplicas'
        - $ref: '#/components/parameters/timeout'
        - name: If-None-Match
          in: header
          description: In a batch, a key that has a value keeps it, and its item is answered with `["exists",VERSION]`. A line with `if_version` sets its key only if that has this version, or no value for 0
          schema: {type: string, enum: ['*']}
      requestBody:
        content:
          application/json: {}
          application/x-ndjson: {}
          application/x-ringo-ordered-ndjson: {}
          application/octet-stream: {}
      responses:
        '200':
          description: One line of JSON per item and an end marker, as for a batch of a domain. With `get`, one line per key that has a value
          headers:
            Ringo-Terms:
              $ref: '#/components/headers/terms'
          content:
            application/x-ndjson: {}
        '201':
          description: The new table
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
    delete:
      summary: Permanently deletes a table and all its keys
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Deleted; the name can be reused
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/TableError'
  /mon/table/{table}/{key}:
    get:
      summary: Returns the value of a key with its version as ETag, or watches the key
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/watch'
        - $ref: '#/components/parameters/watchFrom'
        - $ref: '#/components/parameters/lastEventId'
        - $ref: '#/components/parameters/ifNoneMatch'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/partial'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The raw value, JSON, or server-sent events with `watch`
          headers:
            Ringo-Deadline:
              description: When the key expires; missing if it does not
              schema: {type: string, format: date-time}
          content:
            application/octet-stream: {}
            application/json: {}
            text/event-stream: {}
        '304':
          description: Not modified
        default:
          $ref: '#/components/responses/TableError'
    put:
      summary: Sets a key to the body
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/deadline'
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
          headers:
            Ringo-Terms:
              $ref: '#/components/headers/terms'
          content:
            application/json: {}
        '412':
          $ref: '#/components/responses/Conflict'
        default:
          $ref: '#/components/responses/TableError'
    post:
      summary: 'Adds to the number in a key (increment), or gives the key a new deadline (extend)'
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - name: increment
          in: query
          description: The addend. Every request counts, so repeat one only if its reply has the `Ringo-Result` `not-stored`
          schema: {type: integer, format: int64}
        - name: extend
          in: query
          description: A flag. Needs `ttl` or `deadline`, and accepts If-Match
          allowEmptyValue: true
          schema: {type: string}
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/deadline'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: 'The new `version`, and after an increment the sum as `value`'
          headers:
            Ringo-Terms:
              $ref: '#/components/headers/terms'
          content:
            application/json: {}
        '412':
          $ref: '#/components/responses/Conflict'
        default:
          $ref: '#/components/responses/TableError'
    delete:
      summary: Deletes a key
      parameters:
        - $ref: '#/components/parameters/table'
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A version below any that the key gets later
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
      summary: Equivalent to GET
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
      summary: Returns the cluster's health state, a summary, counters and advice
      description: >-
        `index` has `indexed`, `pending`, `entries` and `bytes`, summed over the nodes. `rebuild` has `replicas_left`,
        `bytes_left`, `bytes_per_second` and, while there is progress, `seconds_left`. While replica counts change, its
        `count_changes` lists `domain`, `replicas` and `chunks_left`. `metadata` has the `offset` of the metadata log,
        and either `leader`, `voters` and `voters_up`, or the `problem`. Its `copies` list `node`, `role` (`leader`,
        `voter` or `observer`) and, for a reachable node, `lag` in entries. `slow_stores` names the nodes whose disks are
        much slower than those of their peers. `s3_port` is this node's configured S3 port, unless that is off.
        With standbys, `standby` has the number of these `domains`, the `slowest`, its `lag_seconds` unless none was ever
        level, the numbers of `incomplete` standbys, which never were, and of `stopped` mirrors, and up to 20 `problems`
        with `domain` and `reason`. It has a `warning` if one has not been level in the last five minutes.
        `in_memory` names the nodes that keep their replicas in memory.
        `unfinished_restores` has up to 20 restores that have not ended, each with its `domain`, the time of its `backup`,
        and the command to `abandon` it.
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
      summary: Readiness probe. The node reaches a majority of the cluster and knows whether tokens are required
      responses:
        '200':
          description: The node is ready
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/caller:
    get:
      summary: Who the caller is, and what it may do
      responses:
        '200':
          description: The token's `name`, the grants for each permission as `may`, and any `person`, `expires` and `no_access_keys`
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/sign-in:
    get:
      summary: Whether the console offers single sign-on
      responses:
        '200':
          description: The console's URL as `console`, or an empty object
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Begins or finishes the console's sign-in
      parameters:
        - name: login
          in: query
          description: Makes the provider ask who signs in, even if it has a session
          allowEmptyValue: true
          schema: {type: string}
        - name: finish
          in: query
          description: The body is a form with the `attempt`, and the parameters of the provider's redirect
          allowEmptyValue: true
          schema: {type: string}
      responses:
        '200':
          description: The provider's `url` and the `attempt`; with `finish`, the person's `name` and `roles`, each with a `token`
          content:
            text/plain: {}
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
      summary: Liveness probe
      responses:
        '200':
          description: The node is alive
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /metrics:
    get:
      summary: Prometheus metrics of this node and the cluster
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
  /mon/ring/jobs:
    get:
      summary: The background jobs, summed over the nodes, or with `detail` for each node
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
  /mon/ring/reset:
    get:
      summary: Does nothing; kept for clients of the original gateway
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Equivalent to GET
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/domains/domain:
    get:
      summary: Lists the replicas of a domain (`name`), or the state of each replica of a chunk (`id`)
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/chunks'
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
      summary: Equivalent to GET
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/chunks'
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
      summary: Lists the replicas on a node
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
      summary: Equivalent to GET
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
      summary: Does nothing; kept for clients of the original gateway
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Equivalent to GET
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/leave:
    get:
      summary: Returns whether the node is leaving, and what it is waiting for
      responses:
        '200':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Makes the node leave the cluster gracefully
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
      summary: Makes the cluster continue without lost nodes, forever
      description: >-
        /mon/ring/health lists the accepted names in forget.nodes, what may be lost in forget.risks
        and unavailable_tables, and the result in forgotten_nodes. Commas separate several names. Without a
        majority, all missing nodes must be named.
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
  /mon/ring/accept-loss:
    post:
      summary: Makes the offline chunks of a domain or table continue from replicas that are out of sync
      description: >-
        /mon/ring/health lists the names in unavailable_domains and unavailable_tables. Acknowledged
        writes may be lost.
      parameters:
        - $ref: '#/components/parameters/command'
        - name: name
          in: query
          required: true
          schema:
            type: string
      responses:
        '202':
          description: The number of chunks
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/clock:
    get:
      summary: Returns the cluster's time, and whether it is trusted
      responses:
        '200':
          description: 'time, expected, trusted and delay_seconds'
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
    post:
      summary: Confirms the cluster's time after a jump, so that values expire and locks end again
      parameters:
        - $ref: '#/components/parameters/command'
      responses:
        '200':
          description: 'time, expected, trusted and delay_seconds'
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/recovery:
    post:
      summary: Confirms a recovery from a minority, so that data is deleted, erased and expired again
      parameters:
        - $ref: '#/components/parameters/command'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The recovery is confirmed
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /mon/ring/scrub:
    get:
      summary: Returns the scrub progress of all nodes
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
      summary: Starts a scrub, which verifies and repairs the on-disk replicas of all nodes
      parameters:
        - name: discard
          in: query
          description: Instead, gives up this domain's entries that are damaged in all replicas
          schema: {type: string}
        - $ref: '#/components/parameters/command'
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: JSON
          content:
            text/plain: {}
        default:
          $ref: '#/components/responses/Error'
  /cluster/members:
    get:
      summary: Lists the members of the Akka cluster
      responses:
        '200':
          description: 'selfNode, members, unreachable, leader, oldest and oldestPerRole'
          content:
            application/json: {}
        default:
          $ref: '#/components/responses/Error'
  /cluster/members/{address}:
    get:
      summary: Describes one member
      parameters:
        - $ref: '#/components/parameters/address'
      responses:
        '200':
          description: 'node, nodeUid, status and roles'
          content:
            application/json: {}
        '404':
          description: No member has this address
        default:
          $ref: '#/components/responses/Error'
    put:
      summary: Makes a member leave or downs it
      parameters:
        - $ref: '#/components/parameters/address'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              $ref: '#/components/schemas/MemberOperation'
          multipart/form-data:
            schema:
              $ref: '#/components/schemas/MemberOperation'
      responses:
        '200':
          description: The operation has started
          content:
            application/json: {}
        '404':
          description: No member has this address
        '409':
          description: The operation is unsafe, and the message says why
        default:
          $ref: '#/components/responses/Error'
    delete:
      summary: Makes a member hand over its replicas and leave
      parameters:
        - $ref: '#/components/parameters/address'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The member is leaving
          content:
            application/json: {}
        '404':
          description: No member has this address
        '409':
          description: The operation is unsafe, and the message says why
        default:
          $ref: '#/components/responses/Error'
  /cluster/shards/{name}:
    get:
      summary: Lists the shards on this node
      parameters:
        - name: name
          in: path
          description: The entity type. Ringo's is "domain"
          required: true
          schema:
            type: string
      responses:
        '200':
          description: 'regions, each with shardId and numEntities'
          content:
            application/json: {}
        '404':
          description: Unknown entity type
        default:
          $ref: '#/components/responses/Error'
  /cluster/domain-events:
    get:
      summary: Streams membership events
      parameters:
        - name: type
          in: query
          description: 'Event types to include, such as MemberUp. Default: all'
          schema:
            type: array
            items:
              type: string
      responses:
        '200':
          description: 'The current state as events, then every change'
          content:
            text/event-stream: {}
        default:
          $ref: '#/components/responses/Error'
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
  parameters:
    address:
      in: path
      name: address
      description: 'ringo@HOST:PORT or akka://ringo@HOST:PORT'
      required: true
      schema:
        type: string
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
    creation:
      in: query
      name: creation
      required: true
      description: The creation id of the source's domain in hex, as in /mon/mirror
      schema:
        type: string
    from:
      in: query
      name: from
      description: The cursor to start from, as returned in `next`, or CHUNK:INDEX
      schema:
        type: string
    to:
      in: query
      name: to
      description: Stops before the chunk with this number
      schema:
        type: integer
        minimum: 1
    last:
      in: query
      name: last
      description: Number of most recent intervals, up to 60 of 5 s, or with `hour` up to 120 of 30 s
      schema:
        type: integer
        minimum: 1
        maximum: 120
    hour:
      in: query
      name: hour
      description: A flag. Returns the last hour in intervals of 30 s
      allowEmptyValue: true
      schema:
        type: string
    limit:
      in: query
      name: limit
      description: Maximum number of results
      schema:
        type: integer
    events:
      in: query
      name: events
      description: A flag. Follows the S3 events, by default from now on
      allowEmptyValue: true
      schema:
        type: string
    follow:
      in: query
      name: follow
      description: A flag. Keeps streaming new entries
      allowEmptyValue: true
      schema:
        type: string
    partial:
      in: query
      name: partial
      description: Ignores entries that only missing nodes may have
      allowEmptyValue: true
      schema:
        type: string
    skipExpired:
      in: query
      name: skip-expired
      description: Continues after entries that expired before they were read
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
      description: >-
        With `watch`, the id of the last event received. Use `start` (0 for a single key) to receive the current
        contents first. By default, only new changes are sent
      schema:
        type: string
    lastEventId:
      in: header
      name: Last-Event-ID
      description: With `watch`, like `from`, and takes precedence over it
      schema:
        type: string
    keys:
      in: query
      name: keys
      description: A flag. Lists only the keys, in byte order
      allowEmptyValue: true
      schema:
        type: string
    prefix:
      in: query
      name: prefix
      description: With `keys`, only keys with this percent-encoded prefix
      schema:
        type: string
    delimiter:
      in: query
      name: delimiter
      description: >-
        With `keys`, groups the keys that contain this text after the prefix. Each line then has the boolean `folder`
      schema:
        type: string
    after:
      in: query
      name: after
      description: With `keys`, only keys greater than this percent-encoded key
      schema:
        type: string
    since:
      in: query
      name: since
      description: 'Values of this time or later, in RFC 3339 or seconds since 1970'
      schema:
        type: string
    until:
      in: query
      name: until
      description: 'Values from before this time, in RFC 3339 or seconds since 1970'
      schema:
        type: string
    sizes:
      in: query
      name: size
      description: A flag. Includes the entry count, the logical `size` and the `stored` bytes of each domain
      allowEmptyValue: true
      schema:
        type: string
    size:
      in: query
      name: size
      description: A flag. Returns only the number of keys
      allowEmptyValue: true
      schema:
        type: string
    partition:
      in: query
      name: partition
      description: Lists only the entries of this partition. Ignored with `keys`, `size` and `watch`
      schema:
        type: integer
        minimum: 0
        maximum: 1023
    partitions:
      in: query
      name: partitions
      description: Number of partitions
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
    ttl:
      in: query
      name: ttl
      description: 'Seconds until the key expires, such as 30 or 0.25; `none` for never, or `keep` for its current deadline. With `create`, the default of the table in whole seconds'
      schema:
        type: string
    deadline:
      in: query
      name: deadline
      description: When the key expires. Cannot be combined with `ttl`
      schema:
        type: string
        format: date-time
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
      description: Proceeds only if the key has this version, as returned in ETag
      schema:
        type: string
    ifNoneMatch:
      in: header
      name: If-None-Match
      description: For GET, the cached version. For PUT, `*` writes only if the key has no value
      schema:
        type: string
    read:
      in: query
      name: read
      description: With `any`, reads from the nearest replica, which may be stale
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
      description: 'The name of a token: 1 to 64 letters, digits, hyphens and underscores; after the first also . @ +'
      required: true
      schema:
        type: string
    readable:
      in: query
      name: read
      description: >-
        Grants read permission on these comma-separated, percent-encoded names. A trailing `*` matches a prefix
      schema:
        type: string
    appendable:
      in: query
      name: append
      description: Grants append permission on these domains, in the format of `read`
      schema:
        type: string
    writable:
      in: query
      name: write
      description: Grants write permission on these domains and tables, in the format of `read`
      schema:
        type: string
    administered:
      in: query
      name: admin
      description: Grants all permissions on these names, in the format of `read`
      schema:
        type: string
    expires:
      in: query
      name: expires
      description: 'How long the token is valid, like 7y, 90d, 12h, 5min or 30s'
      schema:
        type: string
    requests:
      in: query
      name: requests
      description: Maximum requests per second on each node
      schema:
        type: integer
    bytes:
      in: query
      name: bytes
      description: >-
        Maximum average bytes per second on each node. Requests in flight are not throttled; later ones get 429
      schema:
        type: integer
    keep:
      in: query
      name: keep
      description: Age at which values expire, such as 7y, 90d, 12h, 5min or 30s; `off` keeps them forever
      schema:
        type: string
    quota:
      in: query
      name: quota
      description: Size from which puts are refused, such as 10GB; `off` removes the limit
      schema:
        type: string
    keepSize:
      in: query
      name: keep-size
      description: Size above which the oldest values expire, such as 500GB; `off` removes the limit
      schema:
        type: string
    lock:
      in: query
      name: lock
      description: Date before which nothing can be removed, unless the lock is changed; `off` removes the lock
      schema:
        type: string
    compliance:
      in: query
      name: compliance
      description: Like `lock`, but not even an administrator can shorten it
      schema:
        type: string
    hold:
      in: query
      name: hold
      description: A percent-encoded key to place under legal hold
      schema:
        type: string
    bucket:
      in: query
      name: bucket
      description: For a restore, the configuration of an S3 bucket, as in the field `bucket` of its policy
      schema:
        type: string
    objectLock:
      in: query
      name: object-lock
      description: For a restore, `true` enables S3's object lock. This cannot be undone
      schema:
        type: string
    release:
      in: query
      name: release
      description: A percent-encoded key to release from legal hold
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
      description: >-
        A flag. The body is a batch of values. In a table, or with `application/x-ringo-ordered-ndjson`, the items of
        each key keep their order through failures
      allowEmptyValue: true
      schema:
        type: string
    restore:
      in: query
      name: restore
      description: >-
        Requires admin permission. Stores entries, as returned by a domain scan, with their original ids and timestamps.
        For a single value, this is its entry id. An entry whose id is taken gets a new one. A locked domain that has
        received ordinary puts answers 409
      allowEmptyValue: true
      schema:
        type: string
    eventTime:
      in: query
      name: time
      description: >-
        When the event happened, in RFC 3339 or seconds since 1970, at most a minute in the future. `since`, `until` and
        the field `time` use it instead of the time of the put, which is then in the field `arrival`
      schema:
        type: string
    summary:
      in: query
      name: summary
      description: A flag for `batch`. Returns a single response, which is 200 only if all values were stored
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
      description: A flag. Accepted for clients of the original Ringo, and has no effect
      allowEmptyValue: true
      schema:
        type: string
    noindex:
      in: query
      name: noindex
      description: A flag. The domain has no key index and can only be scanned
      allowEmptyValue: true
      schema:
        type: string
    unversioned:
      in: query
      name: unversioned
      description: A flag. The domain is a bucket without versioning, as CreateBucket of the S3 API makes it
      allowEmptyValue: true
      schema:
        type: string
    readVersion:
      in: query
      name: version
      description: >-
        An entry id. Only this value, in the format of `latest`
      schema:
        type: string
    versions:
      in: query
      name: versions
      description: >-
        A flag. NDJSON with `id`, `time`, `size`, `sha256` and any `metadata` of each value, without its bytes
      allowEmptyValue: true
      schema:
        type: string
    afterVersion:
      in: query
      name: after
      description: >-
        With `versions`, the id after which the list continues
      schema:
        type: string
    metadata:
      in: header
      name: Ringo-Metadata
      description: >-
        The value's metadata as JSON in base64, with the optional strings `type`, `encoding`, `disposition` and `time`,
        and `user`, an object of strings. Without it, Content-Type, Content-Encoding, Content-Disposition and
        Ringo-Meta-NAME are stored
      schema:
        type: string
    latest:
      in: query
      name: latest
      description: A flag. The newest value only, with its metadata as headers. Takes precedence over `single`
      allowEmptyValue: true
      schema:
        type: string
    raw:
      in: query
      name: raw
      description: A flag. With `latest` or `version`, omits the metadata headers, including `Content-Encoding`. In a scan of an S3 bucket, also returns deleted versions and internal entries, for a backup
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
    chunks:
      name: chunks
      in: query
      description: With `name`, lists only the chunks in this inclusive range, such as `100-199`
      schema: {type: string}
    detail:
      in: query
      name: detail
      description: A flag. Returns additional fields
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
    ifAbsent:
      name: If-None-Match
      in: header
      description: Stores the value only if the key has none. Otherwise the reply is 412 `key-exists`
      schema:
        type: string
        enum: ['*']
    unusedKey:
      in: header
      name: Ringo-Unused-Key
      description: 'true if no earlier put with this idempotency key can have been stored. The put then does not wait for unavailable chunks that might have the key'
      schema:
        type: boolean
    command:
      in: header
      name: Ringo-Command
      description: 'leave, forget, accept-loss, scrub or confirm'
      schema:
        type: string
  responses:
    Error:
      description: An error. The original Erlang gateway's errors are JSON strings; all others use this object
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
      description: Version conflict. ETag and `version` give the current version, or 0 if the key has no value
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
  headers:
    terms:
      description: Is in the reply to a table's batch, and to a write with `ttl`, `deadline`, `increment` or `extend`. A node that omits it is not upgraded yet, and ignores `ttl` and `deadline` in a put
      schema: {type: string, enum: [applied]}
  schemas:
    MemberOperation:
      type: object
      required: [operation]
      properties:
        operation:
          type: string
          enum: [leave, down]
        confirm:
          description: Downs an unreachable node even if data may be lost
          type: boolean
    Error:
      type: object
      required: [code, message]
      properties:
        message:
          description: A human-readable description, which may change between releases
          type: string
        version:
          description: For `version-conflict`, the current version, or 0 if the key has no value
          type: integer
        code:
          description: A stable error code
          type: string
          enum:
            - bad-condition
            - bad-escape
            - bad-idempotency-key
            - bad-invitation
            - bad-item
            - bad-key
            - bad-metadata
            - bad-parameter
            - body-cut-off
            - body-too-slow
            - busy
            - cross-site
            - damaged
            - domain-too-long
            - expired
            - forbidden
            - full
            - idempotency-key-reused
            - incomplete
            - internal
            - invalid
            - is-a-domain
            - is-a-table
            - key-exists
            - length-required
            - locked
            - method-not-allowed
            - no-nodes
            - no-such-domain
            - no-such-key
            - no-such-member
            - no-such-path
            - no-such-table
            - no-such-token
            - outcome-unknown
            - quota-exceeded
            - range-not-satisfiable
            - skipped
            - table-exists
            - timeout
            - token-exists
            - too-many-connections
            - too-many-requests
            - unauthorized
            - unavailable
            - unreadable
            - unsafe-operation
            - unsupported-encoding
            - unsupported-type
            - uri-too-long
            - value-too-large
            - version-conflict
            - wrong-host
