"""The blocking client."""

from __future__ import annotations

import base64
import copy
import os
import urllib.parse
import uuid
from typing import (
    TYPE_CHECKING,
    Any,
    BinaryIO,
    Callable,
    Dict,
    Iterable,
    Iterator,
    List,
    Literal,
    Optional,
    Sequence,
    Union,
    overload,
)

from ._codec import (
    BatchItem,
    decode_batch_results,
    decode_entries,
    decode_lines,
    decode_values,
    encode_batch,
    encode_json,
    encode_metadata,
    metadata_in,
    parse_json,
    split_batches,
    value_in,
)
from ._connection import BLOCK_SIZE, Reply
from ._files import replacing
from ._request import (
    Body,
    domain_path,
    key_path,
    path_segment,
    raw_value_query,
    rules_path,
    time_range,
    version_query,
    versions_path,
    with_query,
)
from ._transport import (
    FOLLOW_TIMEOUT,
    MONITORING_TIMEOUT,
    READ_TIMEOUT,
    WRITE_TIMEOUT,
    Deadline,
    Transport,
    WriteOutcome,
)
from .errors import Fault, Incomplete, RingoError, Unavailable, error_from_code
from .models import (
    Created,
    Domain,
    Item,
    KeyOrFolder,
    Metadata,
    Name,
    Stored,
    StoredValue,
    StreamedEntry,
    Time,
    Value,
    Version,
)
from .table import Table

if TYPE_CHECKING:
    import pandas

_REPLICATION_RATE = 1024 * 1024
"""The timeout of a put grows by one second per this many bytes."""
_MAX_SHORT_PUT = 1024 * 1024
"""A put of at most this many bytes leaves half of its timeout for failover."""


def _flags(**flags: bool) -> List[str]:
    """Returns the query parameters for the flags that are set."""
    return [name.replace("_", "-") for name, is_set in flags.items() if is_set]


class Ringo:
    """A client for one Ringo cluster.

    The client is thread-safe and pools its connections. The iterators and responses that it returns are not
    thread-safe. ``close``, or leaving a ``with`` block, closes the idle connections.

    A call's ``timeout`` defaults to the client's. If neither is set, it is 10 s for writes (plus 1 s per MiB of a put),
    30 s for reads and ``erase``, and 5 s for ``domains``, ``nodes``, ``health`` and a table's ``size``. It limits the
    retries and the time without progress, so a slow transfer may take longer.

    Until the timeout, calls are retried on the next gateway after a lost connection or status 408 or 503. A put keeps
    its idempotency key. Deletions, ``erase`` and table writes are retried only if they definitely had no effect.

    Every call may raise a :class:`RingoError`, and ValueError or TypeError for invalid arguments.
    """

    def __init__(
        self,
        host: str = "127.0.0.1:15000",
        *more_hosts: str,
        timeout: Optional[float] = None,
        token: Optional[str] = None,
        ca: Optional[str] = None,
    ) -> None:
        """Creates a client. Connections are opened on demand.

        :param host: a gateway as ``HOST``, ``HOST:PORT`` or ``https://HOST:PORT``; more may follow
        :param timeout: default timeout of all calls, in seconds
        :param token: the access token; defaults to the environment variable RINGO_TOKEN
        :param ca: path of the cluster's CA certificate, ``ca.crt``; defaults to RINGO_CA, then to the system's trust
            store. If it is set, addresses without a scheme use HTTPS.
        """
        self._transport = Transport([host, *more_hosts], timeout, token, ca)

    def __enter__(self) -> Ringo:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the idle connections. Idempotent."""
        self._transport.close()

    def copy(self) -> Ringo:
        """Returns a client with the same settings and its own connection pool."""
        other = copy.copy(self)
        other._transport = self._transport.copy()
        return other

    def interrupt(self) -> None:
        """Closes all connections, which aborts calls and iterators that are reading a response in other threads."""
        self._transport.interrupt()

    # Domains

    def create(
        self,
        domain: Name,
        *,
        replicas: Optional[int] = None,
        noindex: bool = False,
        keep: Optional[str] = None,
        keep_size: Optional[str] = None,
        lock: Optional[str] = None,
        compliance: Optional[str] = None,
        timeout: Optional[float] = None,
    ) -> Created:
        """Creates a domain, with all of its retention policy or not at all.

        :param replicas: total number of replicas, 1 to 100; defaults to the cluster's setting
        :param keep: the age at which values expire, like ``90d``
        :param keep_size: the size above which the oldest values expire, like ``500GB``
        :param lock: the UTC date before which nothing is removed, like ``2030-12-31``
        :param compliance: like ``lock``, but it can never be shortened
        :raises DomainExists: it already exists, possibly because an earlier attempt's response was lost
        """
        flags = _flags(noindex=noindex)
        policy = {"keep": keep, "keep-size": keep_size, "lock": lock, "compliance": compliance}
        deadline = self._transport.deadline(timeout, WRITE_TIMEOUT)

        def attempt() -> Created:
            target = with_query(
                domain_path(domain), "create", *flags, replicas=replicas, **policy, timeout=deadline.server_timeout_ms()
            )
            # A pooled connection could be closed with the request in flight, leaving the outcome unknown.
            owner = self._transport.request_ok("POST", target, deadline, fresh=True)[0]
            return Created(owner[0], owner[1])

        return self._transport.retry(deadline, attempt)

    def delete(self, domain: Name, *, timeout: Optional[float] = None) -> None:
        """Permanently deletes a domain and all its values.

        :raises NotFound: there is no such domain
        :raises RingoError: if ``stored`` is None, the outcome is unknown. Check before retrying: another client may
            have recreated the domain, and a retry would delete the new one.
        """
        self._transport.write("DELETE", domain_path(domain), timeout, fresh=True)

    def retention(
        self,
        domain: Name,
        *,
        keep: Optional[str] = None,
        keep_size: Optional[str] = None,
        lock: Optional[str] = None,
        compliance: Optional[str] = None,
        hold: Optional[Name] = None,
        release: Optional[Name] = None,
        timeout: Optional[float] = None,
    ) -> Dict[str, Any]:
        """Returns the retention policy of a domain, after applying any given changes.

        :param keep: age at which values expire, such as ``90d``, or ``off``
        :param keep_size: size above which the oldest values expire, such as ``500GB``, or ``off``
        :param lock: date before which nothing can be removed, such as ``2030-12-31``, or ``off``
        :param compliance: like ``lock``, but not even an administrator can shorten it
        :param hold: a key to place under legal hold
        :param release: a key to release from legal hold
        """
        deadline = self._transport.deadline(timeout, WRITE_TIMEOUT)
        changes: Dict[str, object] = {
            "keep": keep,
            "keep-size": keep_size,
            "lock": lock,
            "compliance": compliance,
            "hold": hold,
            "release": release,
        }
        method = "GET" if all(change is None for change in changes.values()) else "POST"

        def attempt() -> Dict[str, Any]:
            target = with_query(rules_path(domain), **changes, timeout=deadline.server_timeout_ms())
            with self._transport.open(method, target, deadline.socket_timeout) as reply:
                return dict(parse_json(reply.read()))

        return self._transport.retry(deadline, attempt)

    def domains(self, *, timeout: Optional[float] = None) -> Iterator[Domain]:
        """Lists the domains and tables known to the gateway, in byte order of their names.

        :raises CutOff: the list is incomplete
        """
        seconds = self._transport.timeout(timeout, MONITORING_TIMEOUT)
        with self._transport.stream("/mon/data", {}, Deadline(seconds), seconds) as reply:
            for line in decode_lines(reply, "domains"):
                yield Domain(
                    urllib.parse.unquote_to_bytes(line["path"]),
                    line["id"],
                    None if line["replicas"] == "all" else line["replicas"],
                    line["noindex"],
                    line["chunks"],
                    line.get("table", False),
                )

    # Put

    def put(
        self,
        domain: Name,
        key: Name,
        value: Value,
        *,
        metadata: Optional[Metadata] = None,
        time: Optional[Time] = None,
        if_absent: bool = False,
        timeout: Optional[float] = None,
        idempotency_key: Optional[str] = None,
    ) -> Stored:
        """Appends a value to a key. On return, all in-sync replicas have stored it.

        In a bucket without versioning, it replaces the value.

        :param value: bytes, a binary file (read from its current position) or an iterable of byte strings. Files and
            iterables are streamed. Pipes and iterables that are not sequences cannot be retried automatically; retry
            with the error's ``idempotency_key``.
        :param time: when the event happened. Queries by time use it instead of the time of the put.
        :param if_absent: raise :class:`KeyExists` if the key has a value. Of concurrent puts, exactly one succeeds.
        :param idempotency_key: 1 to 128 ASCII characters, random by default. Puts with the same key are deduplicated
            for 10 minutes.
        :raises RingoError: with ``stored`` and ``idempotency_key``
        """
        body = Body(value)
        more = 50.0 if body.length is None else body.length / _REPLICATION_RATE
        deadline = self._transport.deadline(timeout, WRITE_TIMEOUT + more)
        dedup_key = uuid.uuid4().hex if idempotency_key is None else idempotency_key
        options = {"If-None-Match": "*"} if if_absent else {}
        if fields := encode_metadata(metadata, time):
            options["Ringo-Metadata"] = base64.b64encode(encode_json(fields)).decode("ascii")
        path = versions_path(domain, key) if options else key_path(domain, key)
        outcome = WriteOutcome()

        def attempt() -> Stored:
            with outcome:
                target = with_query(path, timeout=deadline.server_timeout_ms())
                headers = {"Idempotency-Key": dedup_key, **options}
                if idempotency_key is None and outcome.had_no_effect:
                    headers["Ringo-Unused-Key"] = "true"
                node, chunk, entry = self._transport.request_ok("POST", target, deadline, headers, body)
                return Stored(node, chunk, entry)

        is_short = body.length is not None and body.length <= _MAX_SHORT_PUT
        try:
            return self._transport.retry(deadline, attempt, lambda: not body.is_consumed, is_short)
        except RingoError as error:
            error.idempotency_key = dedup_key
            raise

    def put_many(
        self,
        domain: Name,
        items: Iterable[Item],
        *,
        result: Optional[Callable[[int, Union[Stored, RingoError]], object]] = None,
        timeout: Optional[float] = None,
        idempotency_key: Optional[str] = None,
    ) -> int:
        """Puts values in batches of up to 500 items and about 1 MiB, and returns how many were stored.

        ``timeout`` applies to each batch, plus 1 s per MiB. Only one batch is held in memory.

        :param items: tuples of key and value, and optionally :class:`Metadata` or None, and the time of the event
        :param result: called in order with each item's index and its result or error. Without it, the first failed item
            raises its error with ``item`` set; earlier items are stored, and later ones of its batch may be.
        :param idempotency_key: up to 100 ASCII characters. Resending the same items with the same key within 10 minutes
            stores them once.
        """
        dedup_key = uuid.uuid4().hex if idempotency_key is None else idempotency_key
        seconds = self._transport.timeout(timeout, WRITE_TIMEOUT)
        is_new_key = idempotency_key is None
        first = stored = 0
        for batch in split_batches(items):
            while batch:
                try:
                    results = self._put_batch(domain_path(domain), batch, f"{dedup_key}-{first}", is_new_key, seconds)
                except RingoError as error:
                    error.idempotency_key = dedup_key
                    error.item = first
                    raise
                for item, response in enumerate(results, first):
                    if isinstance(response, RingoError):
                        response.item = item
                        if result is None:
                            response.idempotency_key = dedup_key
                            raise response
                    else:
                        stored += 1
                    if result is not None:
                        result(item, response)
                first += len(results)
                batch = batch[len(results) :]
        return stored

    def _put_batch(
        self, path: str, batch: List[BatchItem], dedup_key: str, is_new_key: bool, seconds: float
    ) -> List[Union[Stored, RingoError]]:
        """Sends a batch and returns its results, up to the first item that the gateway could not parse."""
        content_type, content = encode_batch(batch)
        body = Body(content)
        deadline = Deadline(seconds + (body.length or 0) / _REPLICATION_RATE)
        results: List[Union[Stored, RingoError]] = []
        outcome = WriteOutcome()

        def attempt() -> None:
            headers = {"Idempotency-Key": dedup_key, "Content-Type": content_type}
            if is_new_key and outcome.had_no_effect and not results:
                headers["Ringo-Unused-Key"] = "true"
            target = with_query(path, "batch", timeout=deadline.server_timeout_ms())
            with outcome:
                with self._transport.open("POST", target, deadline.socket_timeout, headers, body) as reply:
                    results[:] = decode_batch_results(reply, dedup_key, len(batch))
                for response in results:
                    if isinstance(response, Unavailable):
                        raise response

        try:
            self._transport.retry(deadline, attempt)
        except Unavailable:
            if not results:
                raise
        last = results[-1]
        if (
            isinstance(last, RingoError)
            and last.code in ("body-cut-off", "body-too-slow", "busy")
            and not outcome.had_no_effect
        ):
            # Another attempt may have got further, so a new batch could store the rest twice.
            for item in range(len(results), len(batch)):
                unknown = error_from_code(last.code, last.message)
                unknown.idempotency_key = f"{dedup_key}/{item}"
                results.append(unknown)
        for response in results:
            if isinstance(response, RingoError) and not outcome.had_no_effect:
                # Another attempt may have stored what this one could not.
                response.stored = None
        return results

    # Get

    @overload
    def get(
        self,
        domain: Name,
        key: Name,
        *,
        any_replica: bool = ...,
        partial: bool = ...,
        since: Optional[Time] = ...,
        until: Optional[Time] = ...,
        timeout: Optional[float] = ...,
    ) -> List[bytes]: ...

    @overload
    def get(
        self,
        domain: Name,
        key: Name,
        *,
        single: Literal[True],
        any_replica: bool = ...,
        partial: bool = ...,
        since: Optional[Time] = ...,
        until: Optional[Time] = ...,
        timeout: Optional[float] = ...,
    ) -> bytes: ...

    @overload
    def get(
        self,
        domain: Name,
        key: Name,
        *,
        stream: Literal[True],
        any_replica: bool = ...,
        partial: bool = ...,
        since: Optional[Time] = ...,
        until: Optional[Time] = ...,
        timeout: Optional[float] = ...,
    ) -> Iterator[bytes]: ...

    @overload
    def get(
        self,
        domain: Name,
        key: Name,
        *,
        callback: Callable[[bytes], object],
        any_replica: bool = ...,
        partial: bool = ...,
        since: Optional[Time] = ...,
        until: Optional[Time] = ...,
        timeout: Optional[float] = ...,
    ) -> int: ...

    def get(
        self,
        domain: Name,
        key: Name,
        *,
        single: bool = False,
        stream: bool = False,
        callback: Optional[Callable[[bytes], object]] = None,
        any_replica: bool = False,
        partial: bool = False,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        timeout: Optional[float] = None,
    ) -> Union[List[bytes], bytes, Iterator[bytes], int]:
        """Returns the values of a key in acknowledgement order, as a list that is empty for a missing key.

        With ``stream`` or ``callback``, an error may be raised after some values have been delivered.

        :param single: return only the current value, which is the newest; :meth:`get_first` returns the oldest
        :param stream: return an iterator that holds one value in memory at a time
        :param callback: call this with each value, and return the number of values
        :param any_replica: read from the nearest replica, which is faster but may be stale
        :param partial: ignore entries that only missing nodes may have
        :param since: only values put at or after this time
        :param until: only values put before this time
        :raises NotFound: the domain does not exist or, with ``single``, the key does not
        :raises Incomplete: missing nodes may have more values than the error's ``values``
        :raises CutOff: the response is incomplete
        """
        if single + stream + (callback is not None) > 1:
            raise ValueError("single, stream and callback are mutually exclusive")
        seconds = self._transport.timeout(timeout, READ_TIMEOUT)
        path = key_path(domain, key)
        read = "any" if any_replica else None
        flags = [*time_range(since, until), *_flags(partial=partial)]
        if single:
            return self._get_bytes(path, "latest", read, None, Deadline(seconds), *flags)
        if stream:
            return self._stream_values(path, read, seconds, *flags)
        if callback is not None:
            count = 0
            for value in self._stream_values(path, read, seconds, *flags):
                callback(value)
                count += 1
            return count
        deadline = Deadline(seconds)

        def attempt() -> List[bytes]:
            target = with_query(path, *flags, read=read, timeout=deadline.server_timeout_ms())
            with self._transport.open("GET", target, deadline.socket_timeout) as reply:
                values: List[bytes] = []
                try:
                    for each in decode_values(reply):
                        values.append(each)
                except Incomplete as error:
                    error.values = values
                    raise
                return values

        return self._transport.retry(deadline, attempt)

    def _stream_values(self, path: str, read: Optional[str], seconds: float, *flags: str) -> Iterator[bytes]:
        with self._transport.stream(path, {"read": read}, Deadline(seconds), seconds, *flags, is_get=True) as reply:
            yield from decode_values(reply)

    def get_first(
        self,
        domain: Name,
        key: Name,
        *,
        any_replica: bool = False,
        partial: bool = False,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        timeout: Optional[float] = None,
    ) -> bytes:
        """Returns the oldest value of a key, also behind a delete marker. The options are those of :meth:`get`.

        :raises NotFound: there is no such domain or key
        """
        deadline = Deadline(self._transport.timeout(timeout, READ_TIMEOUT))
        flags = [*time_range(since, until), *_flags(partial=partial)]
        return self._get_bytes(key_path(domain, key), "first", "any" if any_replica else None, None, deadline, *flags)

    def _get_bytes(
        self,
        path: str,
        version: Optional[str],
        read: Optional[str],
        byte_range: Optional[str],
        deadline: Deadline,
        *flags: str,
    ) -> bytes:
        headers = {"Range": byte_range} if byte_range else {}

        def attempt() -> bytes:
            target = with_query(path, raw_value_query(version), *flags, read=read, timeout=deadline.server_timeout_ms())
            with self._transport.open("GET", target, deadline.socket_timeout, headers) as reply:
                if byte_range and reply.status != 206:
                    raise Fault("unexpected-reply", "the gateway sent the whole value, not a part", reply.status)
                return reply.read()

        return self._transport.retry(deadline, attempt)

    def get_range(
        self,
        domain: Name,
        key: Name,
        start: int,
        length: Optional[int] = None,
        *,
        version: Optional[str] = None,
        timeout: Optional[float] = None,
    ) -> bytes:
        """Returns up to ``length`` bytes of a value from offset ``start``, by default to its end.

        :param version: an id, or ``"first"`` for the oldest value; defaults to the current one
        :raises Refused: with the code ``range-not-satisfiable`` if ``start`` is beyond the last byte
        :raises NotFound: there is no such domain or key
        """
        if start < 0 or (length is not None and length < 1):
            raise ValueError(f"start {start}, length {length}: start must be at least 0 and length at least 1")
        byte_range = f"bytes={start}-" + ("" if length is None else str(start + length - 1))
        deadline = self._transport.deadline(timeout, READ_TIMEOUT)
        return self._get_bytes(key_path(domain, key), version, None, byte_range, deadline)

    def get_to_file(
        self,
        domain: Name,
        key: Name,
        target: Union[str, os.PathLike[str], BinaryIO],
        *,
        version: Optional[str] = None,
        timeout: Optional[float] = None,
    ) -> int:
        """Streams a value to a file and returns its size in bytes.

        The download resumes after a lost connection. A path is replaced atomically, through a temporary file with the
        suffix ``.part``, and keeps its permissions.

        :param target: a path, or a binary file opened for writing
        :param version: an id, or ``"first"`` for the oldest value; defaults to the current one
        :param timeout: maximum seconds without progress
        :raises Fault: with the code ``value-changed`` if the download would resume with another value
        :raises NotFound: there is no such domain or key
        """
        path = key_path(domain, key)
        seconds = self._transport.timeout(timeout, READ_TIMEOUT)
        if not isinstance(target, (str, os.PathLike)):
            return self._download(path, version, target, seconds)
        with replacing(os.fspath(target)) as file:
            return self._download(path, version, file, seconds)

    def _download(self, path: str, version: Optional[str], file: BinaryIO, seconds: float) -> int:
        query = raw_value_query(version)
        done = 0
        tag: Optional[str] = None
        while True:
            headers = {"Range": f"bytes={done}-", "If-Range": tag} if done and tag else {}
            before = done
            try:
                with self._transport.stream(path, {}, Deadline(seconds), seconds, query, headers=headers) as reply:
                    if done and reply.status != 206:
                        raise Fault("value-changed", "the value changed during the download", reply.status)
                    tag = reply.headers.get("ETag")
                    while True:
                        block = reply.read(BLOCK_SIZE)
                        if not block:
                            return done
                        file.write(block)
                        done += len(block)
            except Unavailable:
                if done == before or not tag:
                    raise

    def erase(self, domain: Name, key: Name, *, timeout: Optional[float] = None) -> Dict[str, Any]:
        """Irreversibly erases all values of a key from the files of all nodes.

        :return: the number of ``values``, and the nodes that have finished (``done``), are still erasing (``working``),
            or will erase when they are reachable again (``unreachable``). If ``backups_need_sync`` is true, a restore
            into another cluster can bring the values back until the next ``ringo backup`` or ``ringo erasures --sync``
        :raises NotFound: the domain does not exist
        :raises RingoError: if ``stored`` is None, the outcome is unknown. A retry also erases the values put since.
        """
        seconds = self._transport.timeout(timeout, READ_TIMEOUT)
        return dict(parse_json(self._transport.write("DELETE", key_path(domain, key), seconds, fresh=True)))

    # Versions

    def get_latest(
        self,
        domain: Name,
        key: Name,
        *,
        any_replica: bool = False,
        partial: bool = False,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        timeout: Optional[float] = None,
    ) -> StoredValue:
        """Returns the newest value of a key with its metadata. The options are those of :meth:`get`.

        :raises NotFound: there is no such domain or key
        """
        flags = ["latest", *time_range(since, until), *_flags(partial=partial)]
        return self._get_stored(key_path(domain, key), flags, any_replica, timeout)

    def get_version(
        self,
        domain: Name,
        key: Name,
        version: str,
        *,
        any_replica: bool = False,
        partial: bool = False,
        timeout: Optional[float] = None,
    ) -> StoredValue:
        """Returns one value of a key with its metadata. The options are those of :meth:`get`.

        :param version: an id from :meth:`put` or :meth:`versions`
        :raises NotFound: there is no such domain, key or version
        """
        flags = [version_query(version), *_flags(partial=partial)]
        return self._get_stored(key_path(domain, key), flags, any_replica, timeout)

    def _get_stored(self, path: str, flags: List[str], any_replica: bool, timeout: Optional[float]) -> StoredValue:
        deadline = self._transport.deadline(timeout, READ_TIMEOUT)

        def attempt() -> StoredValue:
            target = with_query(path, *flags, read="any" if any_replica else None, timeout=deadline.server_timeout_ms())
            with self._transport.open("GET", target, deadline.socket_timeout, {"Accept": "application/json"}) as reply:
                line = parse_json(reply.read())
            return StoredValue(value_in(line), line["id"], line["time"], metadata_in(line))

        return self._transport.retry(deadline, attempt)

    def versions(
        self,
        domain: Name,
        key: Name,
        *,
        after: Optional[str] = None,
        limit: Optional[int] = None,
        partial: bool = False,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        timeout: Optional[float] = None,
    ) -> Iterator[Version]:
        """Lists the versions of a key without their bytes, oldest first. Resumes after a lost connection.

        :param after: the id of the version to continue after
        :param limit: maximum number of versions
        :raises NotFound: there is no such domain
        :raises Refused: the version to continue after has been erased or has expired
        :raises Incomplete: missing nodes may have more versions, and ``partial`` is not set
        """
        flags = [*time_range(since, until), *_flags(partial=partial)]
        for line in self._transport.listing(key_path(domain, key), "versions", after, limit, timeout, *flags):
            yield Version(line["id"], line["time"], line["size"], line.get("sha256"), metadata_in(line))

    def erase_version(
        self, domain: Name, key: Name, version: str, *, timeout: Optional[float] = None
    ) -> Dict[str, Any]:
        """Irreversibly erases the value with an id from the files of all nodes. Idempotent.

        :return: as for :meth:`erase`; ``values`` is 0 if it was already erased
        :raises NotFound: the domain does not exist, or the key never had that version
        """
        deadline = self._transport.deadline(timeout, READ_TIMEOUT)
        path = versions_path(domain, key)
        outcome = WriteOutcome()

        def attempt() -> Dict[str, Any]:
            target = with_query(path, version_query(version), timeout=deadline.server_timeout_ms())
            with outcome, self._transport.open("DELETE", target, deadline.socket_timeout) as reply:
                return dict(parse_json(reply.read()))

        return self._transport.retry(deadline, attempt)

    # Scans

    def keys(
        self,
        domain: Name,
        prefix: Union[str, bytes] = b"",
        *,
        after: Optional[Name] = None,
        limit: Optional[int] = None,
        partial: bool = False,
        timeout: Optional[float] = None,
    ) -> Iterator[bytes]:
        """Lists the distinct keys of a domain in byte order. Resumes after a lost connection.

        :param prefix: only keys with this prefix
        :param after: only keys greater than this one
        :param limit: maximum number of keys
        :param partial: ignore entries that only missing nodes may have
        :raises NotFound: there is no such domain
        """
        return self._transport.list_keys(domain_path(domain), prefix, after, limit, timeout, *_flags(partial=partial))

    def list(
        self,
        domain: Name,
        prefix: Union[str, bytes] = b"",
        *,
        delimiter: Name = "/",
        after: Optional[Name] = None,
        limit: Optional[int] = None,
        partial: bool = False,
        timeout: Optional[float] = None,
    ) -> Iterator[KeyOrFolder]:
        """Like :meth:`keys`, but groups the keys that contain the delimiter after the prefix into folders.

        :param after: the name of the key or folder to continue after
        """
        flags = ["prefix=" + urllib.parse.quote(prefix, safe=""), "delimiter=" + path_segment(delimiter, "delimiter")]
        flags += _flags(partial=partial)
        for line in self._transport.listing(domain_path(domain), "keys", after, limit, timeout, *flags):
            yield KeyOrFolder(urllib.parse.unquote_to_bytes(line["path"]), line["folder"])

    def entries(
        self,
        domain: Name,
        *,
        start: Optional[str] = None,
        limit: Optional[int] = None,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        follow: bool = False,
        skip_expired: bool = False,
        partial: bool = False,
        timeout: Optional[float] = None,
    ) -> Iterator[StreamedEntry]:
        """Scans the entries of a domain in acknowledgement order. Resumes after a lost connection.

        :param start: cursor to resume from, the ``next`` of an entry or error; defaults to the first entry
        :param limit: maximum number of entries
        :param since: only entries put at or after this time
        :param until: only entries put before this time
        :param follow: keep waiting for new entries until the iterator is closed
        :param skip_expired: continue after entries that expired before they were read
        :param partial: ignore entries that only missing nodes may have
        :raises Expired: the next entries have expired; with ``next``
        :raises Incomplete: missing nodes may have the next entries; with ``next``
        :raises NotFound: there is no such domain
        :raises Unavailable: the scan could not resume within ``timeout`` seconds; with ``next``
        """
        flags = _flags(follow=follow, skip_expired=skip_expired, partial=partial)
        flags += time_range(since, until)
        accept = "application/x-ndjson"
        for line in self._transport.resumable(
            domain_path(domain), decode_entries, start, limit, flags, accept, timeout
        ):
            key = urllib.parse.unquote_to_bytes(line["path"])
            yield StreamedEntry(key, value_in(line), line["id"], line["time"], line["next"], metadata_in(line))

    def read_frame(
        self,
        domain: Name,
        *,
        columns: Optional[Sequence[str]] = None,
        key_encoding: Optional[str] = "utf-8",
        start: Optional[str] = None,
        limit: Optional[int] = None,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        skip_expired: bool = False,
        partial: bool = False,
        timeout: Optional[float] = None,
    ) -> pandas.DataFrame:
        """Reads a domain into memory as a pandas DataFrame, with the options and errors of :meth:`entries`.

        Each entry is a row with the columns ``key``, ``id``, ``time`` (UTC), ``next``, ``metadata`` and ``value``.

        :param columns: fields of JSON values that replace the column ``value``. A missing field is NA. A field named
            like another column gets the prefix ``value.``.
        :param key_encoding: the encoding of the keys, or None for bytes
        :raises ValueError: a key cannot be decoded or, with ``columns``, a value is not a JSON object
        :raises ImportError: pandas is not installed
        """
        from ._dataframe import to_frame

        entries = self.entries(
            domain,
            start=start,
            limit=limit,
            since=since,
            until=until,
            skip_expired=skip_expired,
            partial=partial,
            timeout=timeout,
        )
        try:
            return to_frame(entries, columns, key_encoding)
        except RingoError as error:
            # The rows so far are discarded, so resuming after them would skip entries.
            error.next = start
            raise

    def open_entries(
        self,
        domain: Name,
        *,
        start: Optional[str] = None,
        follow: bool = False,
        skip_expired: bool = False,
        partial: bool = False,
        timeout: Optional[float] = None,
    ) -> Reply:
        """Opens a stream of a domain's entries in the on-disk format, for :func:`ringo_reader`.

        The caller must close it.

        :raises NotFound: there is no such domain
        """
        seconds = self._transport.timeout(timeout, READ_TIMEOUT)
        flags = _flags(follow=follow, skip_expired=skip_expired, partial=partial)
        read_timeout = max(seconds, FOLLOW_TIMEOUT) if follow else seconds
        headers = {"Accept": "application/octet-stream"}
        return self._transport.stream(
            domain_path(domain), {"from": start}, Deadline(seconds), read_timeout, *flags, headers=headers
        )

    # Tables

    def table(self, name: Name) -> Table:
        """Returns a handle to a table, which need not exist yet. Sends no request."""
        return Table(self._transport, name)

    # The cluster

    def nodes(self, *, detail: bool = False, timeout: Optional[float] = None) -> List[Dict[str, Any]]:
        """Returns the nodes in ring order, with the fields described in ``docs/reference/http-api.md``.

        :param detail: include joining and leaving nodes, and more fields
        """
        flags = ["detail"] if detail else []
        found: List[Dict[str, Any]] = self._transport.get_json("/mon/ring/nodes", flags, timeout)
        return found

    def health(self, *, timeout: Optional[float] = None) -> Dict[str, Any]:
        """Returns the cluster's health: ``state``, a human-readable ``summary``, and counters."""
        found: Dict[str, Any] = self._transport.get_json("/mon/ring/health", [], timeout)
        return found
