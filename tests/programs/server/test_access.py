# SPDX-License-Identifier: BSL-1.0
"""Who gets in, and what they may do."""
import asyncio
import base64
import contextlib
import json
import re
import signal
import socket
import time

import jwt
import pytest
import websockets
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

from servers import Server, command, get, new_key, problems, public_text
from support import PATIENCE, ROOT, free_port, output_of, script, until


def part(value):
    return base64.urlsafe_b64encode(json.dumps(value).encode()).rstrip(b"=").decode()


def test_only_good_tokens_are_accepted(site):
    server = site.server()
    claims = site.claims("backend", "*", "admin")

    def token(**changes):
        return site.token("backend", **{"space": "*", "access": "admin", **changes})

    good = {"plain": token(), "whole seconds": token(iat=int(time.time()), exp=2**40 // 100), "several audiences": token(aud=["us", "eu"]),
            "another type": jwt.encode(claims, site.key, "ES256", {"typ": "at+jwt"}), "a backend ahead": token(iat=time.time() + 20),
            "of the program": command("token", "--key", site.folder / "private.pem", "--audience", "eu", "--user", "backend", "--admin",
                                      "*").stdout.strip()}
    assert {name: server.ask("GET", "/spaces", each)[0] for name, each in good.items()} == dict.fromkeys(good, 200)
    assert jwt.decode(good["of the program"], site.key.public_key(), ["ES256"], audience="eu", leeway=2)["sub"] == "backend"

    head, body, signature = token().split(".")
    public = (site.folder / "public.pem").read_bytes()
    hmac = jwt.algorithms.HMACAlgorithm(jwt.algorithms.HMACAlgorithm.SHA256)
    confused = f"{part({'alg': 'HS256'})}.{body}"
    bad = {"expired": token(seconds=-1), "unsigned": jwt.encode(claims, None, "none"),
           "another key": jwt.encode(claims, new_key(), "ES256"),
           "another algorithm": jwt.encode(claims, ed25519.Ed25519PrivateKey.generate(), "EdDSA"),
           "the public key as a secret": f"{confused}.{jwt.utils.base64url_encode(hmac.sign(confused.encode(), public)).decode()}",
           "another audience": token(aud="us"), "audience in an object": token(aud={"x": "eu"}), "another space": token(space="list/*"),
           "other claims": f"{head}.{part({**claims, 'sub': 'eve'})}.{signature}", "cut off": token()[:-9],
           "no signature": f"{head}.{body}.",
           "from the future": token(iat=time.time() + 3600), "not yet": token(nbf=time.time() + 3600), "no number": token(exp="never"),
           "milliseconds": token(exp=time.time() * 1000), "an empty type": f"{part({'alg': 'ES256', 'typ': ''})}.{body}.{signature}",
           "a long user": token(sub="x" * 129), "negative bytes": token(bytes=-1), "an unknown access": token(access="root"),
           "too long": token(more="x" * 8192), "a word": "undefined", "dots": "..", "not ASCII": "\xff.\xff.\xff",
           **{f"no {name}": token(**{name: None}) for name in ("exp", "iat", "aud", "sub", "space", "access")}}
    assert {name: server.ask("GET", "/spaces", each)[0] for name, each in bad.items()} == dict.fromkeys(bad, 401)
    assert get(server.port, "/spaces")[0] == 401

    for name in ("expired", "unsigned", "another key", "another audience"):
        with site.client(server, token=bad[name], data_dir=site.folder / name) as node:
            node.counter("hits").add(1)
            until(lambda: "token" in problems(node))
    assert server.status()["stored"] == 0


def test_a_token_opens_only_its_spaces(site):
    server = site.server()
    ann = site.client(server)
    ann.map("m")["secret"] = "of ann"
    ann.sync(2)
    eve = site.client(server, token=site.token("eve", "list/2"), data_dir=site.folder / "eve")
    until(lambda: 'it is for "list/2", not for "list/1"' in problems(eve))
    assert dict(eve.map("m")) == {}
    limited = site.token("backend", "other/*", "admin")
    for method, path in [("GET", "/spaces/list/1"), ("DELETE", "/spaces/list/1"), ("GET", "/spaces"), ("POST", "/revoke/ann")]:
        assert server.ask(method, path, limited)[0] == 401
        assert server.ask(method, path, site.token("ann", "*"))[0] == 403
    assert server.ask("GET", "/spaces?prefix=other/", limited)[1]["spaces"] == []
    assert server.ask("DELETE", "/spaces/hearsay.server")[0] == server.ask("GET", "/spaces/a%2")[0] == 400


def test_a_reader_sees_changes_and_cannot_write(site):
    server = site.server()
    writer, reader = site.client(server), site.client(server, user="bob", access="read")
    writer.document("todo")["milk"] = True
    until(lambda: dict(reader.document("todo")), {"milk": True})
    for write in (lambda: reader.document("todo").clear(), lambda: reader.counter("c").add(1), lambda: reader.erase("todo")):
        with pytest.raises(PermissionError):
            write()
    writer.sync(2)
    assert server.value("list/1", "todo") == {"milk": True}


def test_a_refused_write_makes_a_reader_fetch_another_token(site):
    access = ["read"]
    node = site.client(site.server(), token=lambda: site.token(access=access[-1]), catch_up=PATIENCE)
    access.append("write")

    def writes():
        with contextlib.suppress(PermissionError):
            return node.counter("hits").add(1)

    until(writes, 1)
    node.sync(2)


def test_a_revoked_user_is_cut_off_on_both_servers_until_a_new_token(site):
    first = site.server()
    second = site.follower(first.url)
    tokens = [site.token()]
    nodes = [site.client(each, token=lambda: tokens[-1], catch_up=PATIENCE) for each in (first, second)]
    assert first.ask("POST", "/revoke/ann") == (200, {"revoked": "ann"})
    for node in nodes:
        until(lambda: "revoked" in problems(node))
        node.counter("hits").add(1)
    first.kill()
    assert first.start().value("list/1", "hits") is None and second.value("list/1", "hits") is None
    assert first.ask("GET", "/spaces", site.token("ann", "*", "admin", iat=time.time() - 600))[0] == 401
    tokens.append(site.token())
    until(lambda: second.value("list/1", "hits"), 2)


def test_a_revocation_allows_for_a_backend_whose_clock_is_ahead(site):
    server = site.server()
    node = site.client(server, token=site.token(iat=time.time() + 30), catch_up=PATIENCE)
    server.ask("POST", "/revoke/ann")
    until(lambda: "revoked" in problems(node))
    assert server.ask("GET", "/spaces", site.token("ann", "*", "admin", iat=time.time() + 31))[0] == 200


def test_a_server_needs_a_key_or_dev(site):
    for options in ([], ["--audience", "eu"], ["--token-key", site.folder / "private.pem", "--audience", "eu"],
                    ["--dev", "--listen", "0.0.0.0:7500"], ["--dev", "--token-key", site.folder / "public.pem"]):
        assert command("--data-dir", site.folder / "data", *options).returncode == 2
    assert not (site.folder / "data").exists()


def test_the_first_program_of_the_guide(site):
    server = Server(site, "dev", ["--dev"]).start()
    program = re.search(r"```python\n(.*?)```", (ROOT / "docs/guide/spaces.md").read_text(), re.S)[1]
    output_of(*script(site.folder, program.replace("7500", str(server.port))), cwd=site.folder)
    assert server.value("list/42", "todo") == {"milk": True}


def test_dev_admits_only_this_machine(site):
    server = Server(site, "dev", ["--dev"]).start()
    node = site.client(server, token=None)
    node.counter("hits").add(2)
    node.sync(2)
    assert get(server.port, "/spaces/list/1")[0] == 200

    async def opens(headers):
        try:
            async with websockets.connect(server.url, subprotocols=["hearsay.1"], origin=headers.get("Origin")):
                return True
        except websockets.InvalidHandshake:
            return False

    assert asyncio.run(opens({"Origin": "http://localhost:3000"}))
    for origin in ("https://example.org", "null", "http://localhost.example.org"):
        assert not asyncio.run(opens({"Origin": origin}))
    for headers in ({"Host": "example.org"}, {"X-Forwarded-For": "192.0.2.1"}, {"Origin": "https://example.org"}):
        assert get(server.port, "/spaces", headers=headers)[0] == 403


def test_nonsense_and_too_many_connections_end_only_those(site):
    server = site.server("--connections", 3)
    node = site.client(server, catch_up=PATIENCE)

    async def is_closed_after(message):
        async with websockets.connect(server.url, subprotocols=["hearsay.1"]) as connection:
            with pytest.raises(websockets.ConnectionClosed):
                await connection.send(message)
                await asyncio.wait_for(connection.recv(), 8)  # a connection without a token gets 10 s

    async def crowd():
        async with websockets.connect(server.url, subprotocols=["hearsay.1"]), websockets.connect(server.url, subprotocols=["hearsay.1"]):
            await is_closed_after(b"\x7f")  # a message of a later version, which would be ignored

    asyncio.run(crowd())
    assert server.status()["busy"] >= 1
    for message in (b"", b"\x00\xff\xff", b"\x7f" * 20_000):
        asyncio.run(is_closed_after(message))
    with socket.create_connection(("127.0.0.1", server.port)) as plain:
        plain.sendall(b"\x16\x03\x01 no HTTP\r\n\r\n")
        assert plain.recv(100) == b""
    node.counter("hits").add(1)
    node.sync(2)


def test_an_operator_changes_the_key_without_a_restart(site):
    server, keys = site.server(), [site.key, new_key()]

    def accepted():
        return [server.ask("GET", "/spaces", jwt.encode(site.claims("backend", "*", "admin"), key, "ES256"))[0] == 200 for key in keys]

    old, new = map(public_text, keys)
    for text, expected in ((old + new, [True, True]), (old + new[:90], [True, True]), (new, [False, True])):
        site.file("public.pem", text)
        server.process.send_signal(signal.SIGHUP)
        assert server.status()["problems"] == []
        until(accepted, expected)


def test_a_key_that_is_commented_out_is_not_trusted(site):
    old = new_key()
    site.file("public.pem", "# " + public_text(old) + public_text(site.key))
    server = site.server()
    assert server.ask("GET", "/spaces", jwt.encode(site.claims("backend", "*", "admin"), old, "ES256"))[0] == 401
    assert server.ask("GET", "/spaces")[0] == 200


def test_a_key_of_another_curve_is_refused(site):
    file = site.file("other.pem", public_text(site.key) + public_text(ec.generate_private_key(ec.SECP256K1())))
    ended = command("--data-dir", site.folder / "server", "--listen", free_port(), "--token-key", file, "--audience", "eu")
    assert ended.returncode == 2 and "P-256" in ended.stderr


def test_a_server_with_an_issuer_refuses_other_issuers(site):
    server = site.server("--issuer", "login")
    tokens = [site.token("backend", "*", "admin", iss=each) for each in (None, "other", "login")]
    made = command("token", "--key", site.folder / "private.pem", "--audience", "eu", "--issuer", "login", "--user", "b", "--admin", "*")
    assert [server.ask("GET", "/spaces", each)[0] for each in (*tokens, made.stdout.strip())] == [401, 401, 200, 200]


def test_a_key_with_cr_line_ends_is_refused_for_that_reason(site):
    file = site.file("mac.pem", public_text(site.key).replace("\n", "\r"))
    ended = command("--data-dir", site.folder / "server", "--listen", free_port(), "--token-key", file, "--audience", "eu")
    assert ended.returncode == 2 and "end with CR" in ended.stderr
