"""Uses a bucket through boto3, for S3ClientsIT. Arguments: endpoint, CA file, `write` or `read`."""

import io
import random
import socket
import ssl
import sys
import urllib.request

import boto3
from botocore.config import Config

endpoint, authority, step = sys.argv[1:]
# Stands in for a wildcard DNS record.
resolve = socket.getaddrinfo
socket.getaddrinfo = lambda host, *rest, **options: resolve("127.0.0.1", *rest, **options)


def client(style):
    config = Config(signature_version="s3v4", s3={"addressing_style": style})
    return boto3.client("s3", endpoint_url=endpoint, verify=authority, config=config)


s3 = client("virtual")
by_path = client("path")
BUCKET = "boto"
OBJECTS = {"empty": b"", "a//../b +%&é": b"odd key", "multipart": random.Random(1).randbytes(9 << 20)}

if step == "write":
    s3.create_bucket(Bucket=BUCKET)
    for key, value in OBJECTS.items():
        s3.upload_fileobj(io.BytesIO(value), BUCKET, key, {"ChecksumAlgorithm": "CRC32", "Metadata": {"by": "boto3"}})
else:
    assert [each["Key"] for each in s3.list_objects_v2(Bucket=BUCKET)["Contents"]] == sorted(OBJECTS)
    trust = ssl.create_default_context(cafile=authority)
    for key, value in OBJECTS.items():
        copy = io.BytesIO()
        by_path.download_fileobj(BUCKET, key, copy)
        assert copy.getvalue() == value, key
        url = s3.generate_presigned_url("get_object", {"Bucket": BUCKET, "Key": key})
        assert url.startswith(f"https://{BUCKET}."), url
        with urllib.request.urlopen(url, context=trust, timeout=60) as reply:
            assert reply.read() == value, key
            assert reply.headers["x-amz-meta-by"] == "boto3", key
    s3.delete_objects(Bucket=BUCKET, Delete={"Objects": [{"Key": key} for key in OBJECTS]})
    assert s3.list_objects_v2(Bucket=BUCKET)["KeyCount"] == 0
