"""A stand-in for a provider's API, on the router of a routed lab. Nothing else moves the route to the virtual IP there."""
import ctypes
import http.server
import queue
import threading
from urllib.parse import parse_qs

from labkit.routed import CLIENT

CLONE_NEWNET = 0x40000000
TOKEN = "Bearer stand-in"
PORT = 8080


class Provider:
    """PUT /v1/addresses/IP with node and epoch moves the route, and GET says where it leads. It believes any epoch, as real ones do."""

    def __init__(self, lab):
        self.lab = lab
        self.url = f"http://{lab.network.gateway(CLIENT)}:{PORT}/v1"
        self.holder = None
        self.requests = []              # (node, epoch, answer)
        self.next = []                  # how the next requests are answered: "fail", "hang"
        self.refused = set()            # nodes whose requests all fail
        self.released = threading.Event()       # ends the hanging requests
        self.lands = False              # and they take effect then
        started = queue.Queue()
        threading.Thread(target=self.serve, args=(started,), daemon=True).start()
        self.server = started.get(timeout=30)

    def serve(self, started):
        """Only this thread, and those that it starts, enter the router's namespace."""
        with open(self.lab.network.switch) as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET):
                raise OSError(ctypes.get_errno(), "setns")
        server = Server((self.lab.network.gateway(CLIENT), PORT), Handler)
        server.provider = self
        started.put(server)
        server.serve_forever()

    def close(self):
        self.lands = False
        self.released.set()
        self.server.shutdown()
        self.server.server_close()

    def move(self, node):
        self.lab.network.in_router("ip", "route", "replace", self.lab.vip, "via", self.lab.node(node).address)
        self.holder = node

    def put(self, node, epoch):
        answer = "fail" if node in self.refused else self.next.pop(0) if self.next else "ok"
        self.requests.append((node, epoch, answer))
        if answer == "hang":
            self.released.wait()
        if answer == "fail" or (answer == "hang" and not self.lands):
            return 503, "the quota is exceeded"
        self.move(node)
        return 200, "moved"

    def answers_to(self, node, since=0):
        return [answer for name, _, answer in self.requests[since:] if name == node]


class Server(http.server.ThreadingHTTPServer):
    def server_bind(self):
        """Without the look-up of its own name."""
        self.socket.bind(self.server_address)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer(200, self.server.provider.holder or "")

    def do_PUT(self):
        provider = self.server.provider
        form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        if self.headers["Authorization"] != TOKEN or self.path != f"/v1/addresses/{provider.lab.vip}":
            self.answer(403, "not allowed")
        else:
            self.answer(*provider.put(form["node"][0], int(form["epoch"][0])))

    def answer(self, code, text):
        try:
            self.send_response(code)
            self.end_headers()
            self.wfile.write(text.encode() + b"\n")
        except OSError:         # the caller was killed
            pass

    def log_message(self, *_):
        pass
