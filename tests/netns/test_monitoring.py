# SPDX-License-Identifier: BSL-1.0
"""Causes each problem in real agents. The status has to show it, its alert rule has to fire, and the remedy has to end it."""
import base64
import glob
import json
import os
import pathlib
import signal
import subprocess

from hosts import SECRET, main, sh, site, skip_unless, slow, small_disk, start_member, together, until

SOURCE = pathlib.Path(__file__).resolve().parents[2]
RULES = SOURCE / "packaging/prometheus/alerts.yml"
PROMTOOL = SOURCE / "build/tools/promtool"
FAKETIME = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")


def cluster(*names):
    hosts = site(*names)
    for each in hosts:
        start(each)
    together(*hosts)
    return hosts


def start(host, *options, **environment):
    start_member(host, "--metrics", "*:9464", "--log-format", "json", *options, **environment)


def status(host):
    done = host.attempt("--json", "status")
    found = json.loads(done.stdout)
    assert done.returncode == (5 if found["problems"] else 0)
    return found


def kinds(host):
    return sorted(status(host)["problem_counts"])


def get(host, path, *options, at="127.0.0.1"):
    curl = ["curl", "--silent", "--noproxy", "*", "--write-out", "\n%{http_code}", *options, f"http://{at}:9464{path}"]
    text, _, code = subprocess.run([*host.enter, *curl], capture_output=True, text=True).stdout.rpartition("\n")
    return int(code), text


def metrics(host):
    code, text = get(host, "/metrics")
    if code != 200:
        return {'up{job="hearsay"}': "0"}
    sh(PROMTOOL, "check", "metrics", input=text)
    return {'up{job="hearsay"}': "1", **dict(line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#"))}


def logged(host, level, words):
    lines = [json.loads(line) for line in host.log().splitlines()]
    return any(each.get("level") == level and words in each["message"] and each["time"].endswith("Z") for each in lines)


def expect_alerts(before, after, *wanted):
    """Exactly these rules fire when an hour with the first metrics is followed by a quarter of an hour with the second."""
    series = [{"series": name, "values": " ".join([before.get(name, "_")] * 60 + [after.get(name, "_")] * 16)}
              for name in {*before, *after}]
    firing = 'group by (alertname) (ALERTS{alertstate="firing"})'
    samples = [{"labels": f'{{alertname="Hearsay{name}"}}', "value": 1} for name in wanted]
    checks = [{"expr": firing, "eval_time": "59m", "exp_samples": []}, {"expr": firing, "eval_time": "75m", "exp_samples": samples}]
    tests = {"rule_files": [str(RULES)], "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": checks}]}
    pathlib.Path("rules.json").write_text(json.dumps(tests))
    done = subprocess.run([PROMTOOL, "test", "rules", "rules.json"], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def healthy(host):
    until(lambda: (kinds(host), status(host)["safe_to_stop"]), ([], True))
    return metrics(host)


def test_a_full_disk():
    alpha, beta = site("alpha", "beta")
    small_disk(alpha.folder / "data", 24)
    start(alpha), start(beta)
    together(alpha, beta)
    before = healthy(alpha)
    subprocess.run(f"cat /dev/zero >{alpha.folder}/data/filler", shell=True, stderr=subprocess.DEVNULL)
    until(lambda: alpha("put", "notes", os.urandom(8).hex(), "x" * 60_000, "--wait", "disk"), None)
    until(lambda: (kinds(alpha), status(alpha)["safe_to_stop"]), (["cannot_save", "disk_nearly_full"], False))
    assert [get(alpha, path)[0] for path in ("/health", "/alive")] == [503, 200]
    until(lambda: get(alpha, "/ready")[0], 200)
    assert kinds(beta) == ["member_behind"]
    assert "Free some space" in alpha.attempt("status").stdout
    expect_alerts(before, metrics(alpha), "CannotSave", "DiskNearlyFull", "DataOnlyHere")
    expect_alerts(before, {**metrics(beta), "hearsay_objects_only_here": "0"}, "MemberBehind")
    until(lambda: logged(alpha, "error", "problem cannot_save"))
    (alpha.folder / "data/filler").unlink()
    healthy(alpha)
    assert get(alpha, "/health")[0] == 200
    until(lambda: logged(alpha, "info", "problem cannot_save has ended"))


def test_a_frozen_member_that_is_then_forgotten():
    alpha, beta, gamma = cluster("alpha", "beta", "gamma")
    before = healthy(alpha)
    gamma.process.send_signal(signal.SIGSTOP)
    until(lambda: alpha("incr", "visits") and kinds(alpha), ["member_dead"])
    after = metrics(alpha)
    assert float(after['hearsay_member_lag_seconds{member="gamma"}']) == float(after["hearsay_max_member_lag_seconds"]) > 0
    expect_alerts(before, after, "MemberDown")
    gamma.stop(signal.SIGKILL)
    expect_alerts(before, metrics(gamma), "AgentDown")
    assert alpha.attempt("forget", "beta").returncode == 1
    assert alpha("forget", "gamma") is not None
    for each in (alpha, beta):
        until(lambda: (kinds(each), len(status(each)["members"])), ([], 1))


def test_a_drop_that_arrives_an_hour_late():
    skip_unless(FAKETIME, "libfaketime")
    alpha, beta, gamma = site("alpha", "beta", "gamma")
    start(gamma, LD_PRELOAD=FAKETIME[0], FAKETIME="-3600", FAKETIME_DONT_FAKE_MONOTONIC="1")
    until(lambda: gamma.attempt("add", "orders", "test").returncode, 0)
    assert gamma("drop", "orders", "--wait", "disk") is not None
    gamma.stop(signal.SIGKILL)
    small_disk(beta.folder / "data", 24)
    start(alpha), start(beta)
    together(alpha, beta)
    before = healthy(alpha)
    assert beta("add", "orders", "new", "--wait", "majority") is not None
    (beta.folder / "data/filler").write_bytes(bytes(17 << 20))
    for each in (alpha, beta):
        each.stop(signal.SIGKILL)
        start(each)
    start(gamma)
    for each in (alpha, beta):
        until(lambda: kinds(each), ["rolled_back"])
        assert each.attempt("has", "orders", "new").returncode == 1
    assert "could not export them: the disk is nearly full" in status(beta)["problems"][0]["text"]
    file = status(alpha)["problems"][0]["name"]
    until(lambda: logged(alpha, "warning", file))
    alpha.stop(signal.SIGKILL)
    start(alpha)
    together(alpha, beta, gamma)
    until(lambda: (kinds(alpha), status(alpha)["safe_to_stop"]), (["rolled_back"], True))
    assert file in alpha.attempt("status").stdout
    expect_alerts(before, metrics(alpha), "OtherProblem")
    assert alpha("import", file) is not None
    until(lambda: gamma.attempt("has", "orders", "new").returncode, 0)
    for each in status(alpha)["problems"]:  # two, if the agent was killed before it had saved the drop
        os.remove(each["name"])
    healthy(alpha)


def test_a_wrong_clock():
    skip_unless(FAKETIME, "libfaketime")
    alpha, beta, gamma = site("alpha", "beta", "gamma")
    start(alpha), start(beta)
    together(alpha, beta)
    before = healthy(alpha)
    start(gamma, LD_PRELOAD=FAKETIME[0], FAKETIME="+45", FAKETIME_DONT_FAKE_MONOTONIC="1")
    until(lambda: (kinds(alpha), kinds(gamma)), (["member_clock"], ["own_clock"]))
    assert "gamma: its clock is 45 s ahead" in alpha.attempt("status").stdout
    expect_alerts(before, metrics(alpha), "WrongClock")
    assert gamma.stop() == 0
    start(gamma)
    until(lambda: (kinds(alpha), kinds(gamma), len(status(alpha)["members"])), ([], [], 2))


def test_a_wrong_secret():
    alpha, beta = site("alpha", "beta")
    start(alpha)
    before = metrics(alpha)
    start(beta, secret=base64.b64encode(os.urandom(32)).decode())
    until(lambda: kinds(beta), ["seed_silent"])
    assert "secret" in status(beta)["problems"][0]["text"]
    expect_alerts(before, metrics(beta), "SeedSilent")
    expect_alerts(before, metrics(alpha), "StrangerConnects")
    beta.stop()
    start(beta)
    together(alpha, beta)
    healthy(beta)


def test_two_members_with_one_name():
    alpha, beta, copy = site("alpha", "beta", "copy")
    start(alpha), start(beta)
    together(alpha, beta)
    before = healthy(alpha)
    start(copy, "--name", "beta")
    until(lambda: kinds(alpha), ["member_refused"])
    expect_alerts(before, metrics(alpha), "OtherProblem")


def test_a_runaway_object_and_a_mass_deletion():
    alpha, beta = cluster("alpha", "beta")
    assert beta.attempt("batch", input="".join(f"add orders {i}\n" for i in range(100)).encode()).returncode == 0
    until(lambda: len((alpha("get", "orders") or {}).get("set", [])), 100)
    assert alpha("export", "backup") is not None
    before = healthy(alpha)
    beta.attempt("batch", input="".join(f"put debug {i} {'x' * 60_000}\n" for i in range(200)).encode())
    until(lambda: status(alpha)["largest"][0]["bytes"] > 11e6)
    assert status(alpha)["largest"][0]["name"] == status(alpha)["busiest"][0]["name"] == "debug"
    expect_alerts(before, healthy(alpha), "ObjectGrowsFast")
    beta.attempt("batch", input="".join(f"remove orders {i}\n" for i in range(90)).encode())
    until(lambda: [(each["name"], each["after"]) for each in status(alpha)["shrunk"]], [("orders", 10)])
    expect_alerts(before, healthy(alpha), "ObjectGrowsFast", "MassDeletion")
    (change,) = alpha("restore", "backup", "orders", "--dry-run")["changes"]
    assert change["entries"]["returns"]["count"] == 90 and len(alpha("get", "orders")["set"]) == 10
    assert alpha("restore", "backup", "orders") is not None
    until(lambda: (len((beta("get", "orders") or {}).get("set", [])), status(alpha)["shrunk"]), (100, []))


def test_a_dry_run_warns_of_writes_that_wait_for_their_time():
    skip_unless(FAKETIME, "libfaketime")
    alpha, beta = site("alpha", "beta")
    start(alpha), start(beta)
    together(alpha, beta)
    assert alpha("put", "prices", "apple", "1", "--wait", "majority") is not None and alpha("export", "backup") is not None
    assert "warnings" not in alpha("restore", "backup", "--dry-run")
    beta.stop(signal.SIGKILL)
    start(beta, LD_PRELOAD=FAKETIME[0], FAKETIME="+3600", FAKETIME_DONT_FAKE_MONOTONIC="1")
    until(lambda: beta.attempt("put", "prices", "pear", "2").returncode, 0)
    until(lambda: "'prices'" in str(alpha("restore", "backup", "--dry-run").get("warnings")))


def test_names_stay_on_the_machine_and_series_are_bounded():
    alpha, beta = cluster("alpha", "beta")
    alpha.attempt("batch", input="".join(f"incr customer{i}\n" for i in range(2000)).encode())
    alpha("put", "customers", "ann", "x" * 1000)
    assert len(metrics(alpha)) + 32 <= 300
    assert "customers" in get(alpha, "/")[1] and "beta" in get(alpha, "/metrics")[1]
    for path in ("/", "/metrics"):
        for code, text in (get(beta, path, at=alpha.address), get(beta, path, "--header", "Host: localhost", at=alpha.address),
                           get(alpha, path, "--header", "Host: site.example"), get(alpha, path, "--header", "X-Forwarded-For: 192.0.2.9")):
            assert code == 200 and not any(word in text for word in ("customer", "word", "alpha", "beta", "192.0.2"))
    alpha.stop()
    start(alpha, "--show-names")
    assert "customers" in get(beta, "/", at=alpha.address)[1]


def test_a_command_on_a_shared_folder_shows_a_lag_from_before_its_start():
    alpha, beta = site("alpha", "beta")
    alpha.start("--shared-dir", "data", "--name", "alpha", "--seed", "tcp://192.0.2.2:7400", HEARSAY_SECRET=SECRET)
    start_member(beta)
    until(lambda: alpha("incr", "visits", "--wait", "majority") is not None)
    slow(alpha, "wan", "256kbit")
    for number in range(150):
        alpha("put", "orders", number, os.urandom(30_000).hex())

    def lags_of_problems():
        command = [*alpha.enter, alpha.program, "--json", "--shared-dir", alpha.folder / "data", "status"]
        found = json.loads(subprocess.run(command, capture_output=True, env={**os.environ, "HEARSAY_SECRET": SECRET}).stdout)
        late = {each["name"] for each in found["problems"] if each["kind"] == "member_behind"}
        return {each["name"]: each["lag_seconds"] >= 30 for each in found["members"] if each["name"] in late}

    until(lags_of_problems, {"beta": True})


def test_the_agent_ends_when_its_node_has_failed():
    pathlib.Path("failing.c").write_text("""#define _GNU_SOURCE
        #include <dlfcn.h>
        #include <errno.h>
        #include <unistd.h>
        int zmq_poll(void* items, int count, long time) {
          int (*real)(void*, int, long) = dlsym(RTLD_NEXT, "zmq_poll");
          return access("fail", F_OK) == 0 ? (errno = ENOMEM, -1) : real(items, count, time);
        }""")
    sh("cc", "-shared", "-fPIC", "failing.c", "-o", "failing.so")
    (alpha,) = site("alpha")
    start(alpha, LD_PRELOAD=os.path.abspath("failing.so"))
    (alpha.folder / "fail").touch()
    until(alpha.process.poll, 1)
    assert logged(alpha, "error", "its node has failed")


if __name__ == "__main__":
    skip_unless(PROMTOOL.exists(), "promtool, which tests/harness/get_promtool fetches")
    sh(PROMTOOL, "check", "rules", RULES)
    main(globals())
