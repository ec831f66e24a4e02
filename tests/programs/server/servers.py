# SPDX-License-Identifier: BSL-1.0
"""Real servers, and a backend that makes their tokens with PyJWT."""
import http.client
import json
import operator
import os
import re
import signal
import socket
import subprocess
import time

import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

import hearsay
from support import PATIENCE, ROOT, free_port, process, until

SERVER = os.environ["SERVER"]


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def new_key():
    return ec.generate_private_key(ec.SECP256R1())


def public_text(key):
    return key.public_key().public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()


def command(*words):
    return subprocess.run([SERVER, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE)


def problems(node):
    return " ".join(each.text for each in node.health())


def get(port, path, method="GET", headers=()):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    connection.request(method, path, headers=dict(headers))
    answer = connection.getresponse()
    return answer.status, answer.read().decode()


class Server:
    def __init__(self, site, name, options):
        self.site, self.folder, self.port, self.options = site, site.folder / name, free_port(), options
        self.url = f"ws://127.0.0.1:{self.port}/sync"

    def start(self, *before):
        self.process = self.site.start(*before, SERVER, "--data-dir", self.folder, "--listen", self.port, *self.options)
        until(lambda: self.process.poll() is not None or self.command("status").returncode != 3)
        assert self.process.poll() is None
        return self

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        assert self.process.wait(PATIENCE) == 0

    def command(self, *words):
        return command(*words, "--data-dir", self.folder)

    def status(self):
        return json.loads(self.command("status", "--json").stdout)

    def ask(self, method, path, token=None):
        status, body = get(self.port, path, method, {"Authorization": f"Bearer {token or self.site.token('backend', '*', 'admin')}"})
        return status, json.loads(body)

    def value(self, space, name):
        """As the disk has it."""
        return next((each["value"] for each in self.ask("GET", f"/spaces/{space}")[1].get("objects", []) if each["name"] == name), None)


class Site:
    def __init__(self, folder, cleanup, clients):
        self.folder, self.cleanup, self.clients, self.key = folder, cleanup, clients, new_key()
        pem = serialization.Encoding.PEM
        self.file("public.pem", public_text(self.key))
        self.file("private.pem", self.key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode())

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def start(self, *words, **options):
        return self.cleanup.enter_context(process(*words, **options))

    def claims(self, user="ann", space="list/1", access="write", seconds=600, **changes):
        now = time.time()
        every = {"sub": user, "aud": "eu", "iat": now, "exp": now + seconds, "space": space, "access": access, **changes}
        return {name: value for name, value in every.items() if value is not None}

    def token(self, *claims, **changes):
        return jwt.encode(self.claims(*claims, **changes), self.key, "ES256")

    def server(self, *options, name="first"):
        return Server(self, name, ["--token-key", self.folder / "public.pem", "--audience", "eu", *options]).start()

    def follower(self, url, *options):
        token = self.file("admin.jwt", self.token("second", "*", "admin") + "\n")
        made = self.server("--follow", url, "--token-file", token, *options, name="second")
        # Until its first copy has ended, a follower sends clients on.
        until(lambda: operator.itemgetter("partners", "comparing")(made.status()), (1, 0))
        return made

    def client(self, *servers, user="ann", space="list/1", access="write", **options):
        options = {"token": lambda: self.token(user, space, access), "catch_up": 0, **options}
        return self.clients.enter_context(hearsay.Node(server=[getattr(each, "url", each) for each in servers], space=space, **options))

    def nginx(self, server):
        """Starts the proxy of the manual in front of a server, and returns its address."""
        key, self.certificate, port = self.folder / "tls.key", self.folder / "tls.pem", free_port()
        if not key.exists():
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                            "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,DNS:sync.test", "-keyout", key,
                            "-out", self.certificate], check=True, capture_output=True)
        location = re.search(r"```nginx\n(.*?)```", (ROOT / "docs/operating/server.md").read_text(), re.S)[1]
        paths = "".join(f"{each}_temp_path {self.folder};" for each in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        configuration = self.file(f"nginx{port}.conf", f"""daemon off; master_process off; pid nginx{port}.pid; events {{}}
            http {{ access_log off; {paths} server {{
                listen 127.0.0.1:{port} ssl; ssl_certificate {self.certificate}; ssl_certificate_key {key};
                {location.replace("7500", str(server.port))} }} }}""")
        self.start("/usr/sbin/nginx", "-p", self.folder, "-e", "stderr", "-c", configuration)
        until(lambda: listens(port))
        return f"wss://localhost:{port}/sync"
