"""A stand-in for S3 that counts its requests, has small limits, and can go away. It runs in threads of the test, with its objects in memory."""
import atexit
import bisect
import contextlib
import ctypes
import email.utils
import hashlib
import http.server
import shutil
import socket
import tempfile
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape

from labkit.install import install
from labkit.shell import run, write_text

from .s3 import CONFIG, RCLONE

PORT, PAGE, CLONE_NEWNET = 8333, 1000, 0x40000000


class Request(NamedTuple):
    kind: str       # LIST, GET, HEAD, PUT, PART, COPY, POST or DELETE
    key: str        # of a listing: its prefix
    size: int       # bytes of the bodies in both directions
    client: str


class Stored(NamedTuple):
    data: bytes
    tag: str
    written: float


def element(name: str, *inner: str, **fields) -> str:
    return f"<{name}>{''.join(f'<{key}>{escape(str(value))}</{key}>' for key, value in fields.items())}{''.join(inner)}</{name}>"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def log_message(self, *_) -> None:
        pass

    def handle(self) -> None:
        self.store = self.server.store
        self.store.connections.add(self.connection)
        with contextlib.suppress(OSError):
            super().handle()
        self.store.connections.discard(self.connection)

    def parse_request(self) -> bool:
        if not super().parse_request():
            return False
        url, length = urlsplit(self.path), int(self.headers.get("Content-Length", 0))
        self.key, self.query = unquote(url.path)[1:].partition("/")[2], dict(parse_qsl(url.query, keep_blank_values=True))
        self.body = self.rfile.read(length)
        return len(self.body) == length

    def answer(self, kind: str, body: bytes | str = b"", status: int = 200, **headers) -> None:
        body = body.encode() if isinstance(body, str) else body
        sent = b"" if kind == "HEAD" else body
        cutting = kind == "GET" and self.store.cut_after is not None
        if cutting:
            sent = sent[:self.store.cut_after]
            self.store.cut_after -= len(sent)
        self.store.requests.append(Request(kind, self.query.get("prefix", self.key), len(self.body) + len(sent), self.client_address[0]))
        self.send_response(status)
        for name, value in {"Content_Length": len(body), **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(sent)
        if cutting and len(sent) < len(body):
            self.store.away()

    def list_objects(self) -> None:
        prefix, keys, found = self.query.get("prefix", ""), self.store.keys, []
        following = self.query.get("marker") or self.query.get("continuation-token") or prefix
        with self.store.lock:
            while (at := bisect.bisect_left(keys, following)) < len(keys) and keys[at].startswith(prefix) and len(found) < PAGE:
                name, slash, _ = keys[at][len(prefix):].partition("/")
                if slash and self.query.get("delimiter"):
                    found.append(element("CommonPrefixes", Prefix=f"{prefix}{name}/"))
                    following = f"{prefix}{name}0"
                else:
                    one, following = self.store.objects[keys[at]], keys[at] + "!"
                    found.append(element("Contents", Key=keys[at], LastModified=time.strftime("%FT%T.000Z", time.gmtime(one.written)), ETag=one.tag,
                                         Size=len(one.data), StorageClass="STANDARD"))
        more = {"NextMarker": following, "NextContinuationToken": following} if len(found) == PAGE else {}
        self.answer("LIST", element("ListBucketResult", *found, Name="archive", Prefix=prefix, IsTruncated=str(bool(more)).lower(), **more))

    def do_GET(self) -> None:
        one = self.store.objects.get(self.key)
        if not self.key:
            return self.list_objects()
        if not one:
            return self.answer(self.command, element("Error", Code="NoSuchKey"), 404)
        if self.command == "GET" and self.key in self.store.cold:
            return self.answer("GET", element("Error", Code="InvalidObjectState"), 403)
        about = {"ETag": one.tag, "Last_Modified": email.utils.formatdate(one.written, usegmt=True)}
        if "Range" not in self.headers:
            return self.answer(self.command, one.data, **about)
        first, last = self.headers["Range"].removeprefix("bytes=").split("-")
        part = memoryview(one.data)[int(first):int(last or len(one.data)) + 1]
        return self.answer(self.command, part, 206, Content_Range=f"bytes {first}-{int(first) + len(part) - 1}/{len(one.data)}", **about)

    do_HEAD = do_GET

    def do_PUT(self) -> None:
        if int(self.query.get("partNumber", 0)) > self.store.most_parts:
            self.answer("PART", element("Error", Code="InvalidArgument", Message=f"Part number must be at most {self.store.most_parts}"), 400)
        elif "partNumber" in self.query:
            self.store.uploads[self.query["uploadId"]][int(self.query["partNumber"])] = self.body
            self.answer("PART", ETag=f'"{hashlib.md5(self.body).hexdigest()}"')
        elif source := self.headers.get("X-Amz-Copy-Source"):
            one = self.store.objects[unquote(source).lstrip("/").partition("/")[2]]
            self.answer("COPY", element("CopyObjectResult", ETag=self.store.put(self.key, one.data)))
        else:
            self.answer("PUT", ETag=self.store.put(self.key, self.body) if self.key else "")

    def do_POST(self) -> None:
        if "uploads" in self.query:
            upload = uuid.uuid4().hex
            self.store.uploads[upload] = {}
            self.answer("POST", element("InitiateMultipartUploadResult", UploadId=upload))
        else:
            parts = sorted(self.store.uploads.pop(self.query["uploadId"]).items())
            self.answer("POST", element("CompleteMultipartUploadResult", ETag=self.store.put(self.key, b"".join(part for _, part in parts))))

    def do_DELETE(self) -> None:
        if "uploadId" not in self.query:
            self.store.remove(self.key)
        self.answer("DELETE", status=204)


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def server_bind(self) -> None:
        """Binds without asking for the name of the host."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)


class StandIn:
    """One bucket. `s3:archive` leads to it, and `vault:` does so with encryption."""

    def __init__(self) -> None:
        install(["rclone"])
        self.objects, self.keys, self.uploads, self.lock = {}, [], {}, threading.Lock()
        self.requests, self.connections = [], set()
        self.most_parts = 10000
        self.cold = set()           # the keys of objects that are listed, and not handed out
        self.cut_after = None       # it goes away after so many more bytes of downloads
        self.directory, self.server, self.nodes = tempfile.mkdtemp(prefix="lab-s3-"), None, []
        atexit.register(shutil.rmtree, self.directory)

    def start(self, lab) -> None:
        """Listens in the network of the lab's client, and gives the nodes the configuration."""
        self.nodes = lab.nodes
        self.listen(lab.network.client, lab.network.client_address)

    def listen(self, namespace: str = "/proc/self/ns/net", address: str = "127.0.0.1") -> None:
        self.namespace, self.address = namespace, address
        self.configure()
        self.back()

    def configure(self, settings: str = "") -> None:
        """Writes rclone's configuration, with further lines for S3."""
        text = (f"[s3]\ntype = s3\nprovider = Other\nendpoint = http://{self.address}:{PORT}\naccess_key_id = lab\nsecret_access_key = lab\n"
                f"no_check_bucket = true\n{settings}\n[vault]\ntype = crypt\nremote = s3:archive\npassword = {run([*RCLONE, 'obscure', 'words']).stdout}")
        write_text(self.directory + "/rclone.conf", text)
        for node in self.nodes:
            node.run(f"umask 077; cat > {CONFIG}.new; mv {CONFIG}.new {CONFIG}", stdin=text, check=True)

    def back(self) -> None:
        def bound() -> Server:
            with open(self.namespace, "rb") as namespace:
                if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET):
                    raise OSError(ctypes.get_errno(), "setns")
            return Server((self.address, PORT), Handler)
        self.cut_after = None
        with ThreadPoolExecutor(1) as thread:
            self.server = thread.submit(bound).result()
        self.server.store = self
        threading.Thread(target=self.server.serve_forever, args=(0.1,), daemon=True).start()

    def away(self) -> None:
        """Refuses new connections, and ends the open ones. `server` is None meanwhile."""
        with self.lock:
            if self.server:
                self.server.shutdown()
                self.server.server_close()
            for connection in list(self.connections):
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)
            self.server = None

    def put(self, key: str, data: bytes) -> str:
        with self.lock:
            if key not in self.objects:
                bisect.insort(self.keys, key)
            self.objects[key] = Stored(data, f'"{hashlib.md5(data).hexdigest()}"', time.time())
            return self.objects[key].tag

    def remove(self, key: str) -> None:
        with self.lock:
            if self.objects.pop(key, None):
                del self.keys[bisect.bisect_left(self.keys, key)]

    def rclone(self, *words: str, stdin: str | None = None, check: bool = True):
        return run(["nsenter", f"--net={self.namespace}", "env", "-i", *RCLONE, f"--config={self.directory}/rclone.conf", "--low-level-retries=1", *words],
                   timeout=300, stdin=stdin, check=check)
