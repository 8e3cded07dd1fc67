"""The kubelet of scripts/checks/elastic: kubelet.py WORK NAMESPACE COMMAND...

It runs the command for each scheduled pod of the namespace, with a loopback address and a service account of its own. It probes,
restarts and stops the process as the pod asks, and reports its status. The folder WORK/NAMESPACE gets these files for each
process, whose name is POD.RESTARTS: NAME.out, NAME.log, NAME.address, and NAME.pid while it runs. The file "events" is for Verdict.
"""

import base64
import json
import os
import random
import signal
import ssl
import subprocess
import sys
import threading
import time
import urllib.request
from pathlib import Path
from typing import Any, Optional

Json = dict[str, Any]

WORK, NAMESPACE, COMMAND = Path(sys.argv[1]), sys.argv[2], sys.argv[3:]
RUN = WORK / NAMESPACE
AUTHORITY = WORK / "certs" / "apiserver.crt"
API = f"https://127.0.0.1:{os.environ['KUBERNETES_SERVICE_PORT']}/api/v1/namespaces/{NAMESPACE}"
TOKEN = (WORK / "tokens").read_text().split(",")[0]
HTTP = urllib.request.build_opener(
    urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=AUTHORITY)))
NETWORK = f"127.{random.randint(1, 250)}.{random.randint(0, 250)}"
LOOK_SECONDS = 0.25
RELIST_SECONDS = 1  # a kubelet asks its container runtime this often
RESTART_SECONDS = 3
ending = threading.Event()


def api(method: str, path: str, body: Optional[Json] = None) -> Json:
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request(
        API + path, None if body is None else json.dumps(body).encode(),
        {"Authorization": f"Bearer {TOKEN}", "Content-Type": kind}, method=method)
    with HTTP.open(request, timeout=60) as answer:
        return json.load(answer)


def timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


class Probe:
    """A probe that the container does not have always passes."""

    def __init__(self, container: Json, kind: str, address: str) -> None:
        self.spec = container.get(kind)
        self.passes = self.spec is None
        self.failures = 0
        self.due = 0.0
        if self.spec:
            get = self.spec["httpGet"]
            ports = {port["name"]: port["containerPort"] for port in container["ports"]}
            self.url = f"http://{address}:{ports.get(get['port'], get['port'])}{get['path']}"

    def has_failed(self) -> bool:
        """Probes if that is due."""
        if self.spec is None:
            return False
        if time.monotonic() >= self.due:
            self.due = time.monotonic() + self.spec["periodSeconds"]
            try:
                HTTP.open(self.url, timeout=self.spec["timeoutSeconds"]).close()
                self.passes, self.failures = True, 0
            except OSError:
                self.failures += 1
                self.passes = self.passes and self.failures < self.spec["failureThreshold"]
        return self.failures >= self.spec["failureThreshold"]


class Pod(threading.Thread):
    def __init__(self, pod: Json, address: str) -> None:
        super().__init__()
        self.pod = pod["metadata"]["name"]
        self.uid = pod["metadata"]["uid"]
        self.spec = pod["spec"]
        self.container = self.spec["containers"][0]
        self.address = address
        self.restarts = 0
        self.deleted = threading.Event()
        self.grace_seconds = 0
        self.process: Optional[subprocess.Popen[bytes]] = None

    def file(self, suffix: str) -> Path:
        return RUN / f"{self.pod}.{self.restarts}.{suffix}"

    def event(self, what: str) -> None:
        with open(RUN / "events", "a") as events:
            events.write(f"{int(time.time() * 1000)} {what} {self.pod}.{self.restarts}\n")

    def report(self, state: Json, is_ready: bool = False, phase: str = "Running") -> None:
        ready = [{"type": "Ready", "status": str(is_ready), "lastTransitionTime": timestamp()}]
        status = {"name": self.container["name"], "image": "shop", "imageID": "", "ready": is_ready,
                  "restartCount": self.restarts, "state": state}
        api("PATCH", f"/pods/{self.pod}/status", {"status": {
            "phase": phase, "podIP": self.address, "podIPs": [{"ip": self.address}], "conditions": ready,
            "containerStatuses": [status]}})

    def environment(self) -> dict[str, str]:
        account = RUN / "accounts" / self.pod
        account.mkdir(parents=True, exist_ok=True)
        bound = {"spec": {"boundObjectRef": {"kind": "Pod", "apiVersion": "v1", "name": self.pod, "uid": self.uid}}}
        token = api("POST", f"/serviceaccounts/{self.spec['serviceAccountName']}/token", bound)["status"]["token"]
        (account / "token").write_text(token)
        (account / "namespace").write_text(NAMESPACE)
        (account / "ca.crt").write_text(AUTHORITY.read_text())
        variables = {
            "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": os.environ["KUBERNETES_SERVICE_PORT"],
            "WHATNOT_KUBERNETES_ACCOUNT": str(account), "WHATNOT_ADDRESS": f"{self.address}:7400",
            "WHATNOT_SETTINGS_DATA": str(account), "SERVER_ADDRESS": self.address,
            "LOGGING_FILE_NAME": str(self.file("log")), "LOGGING_PATTERN_FILE": "%d{HH:mm:ss.SSS} %p %c %m%n",
            "LOGGING_THRESHOLD_CONSOLE": "OFF"}
        for variable in self.container.get("env", []):
            secret = variable.get("valueFrom", {}).get("secretKeyRef")
            variables[variable["name"]] = variable["value"] if secret is None else base64.b64decode(
                api("GET", f"/secrets/{secret['name']}")["data"][secret["key"]]).decode()
        return variables

    def run(self) -> None:
        ended: Json = {"terminated": {"exitCode": 0}}
        try:
            while not self.deleted.is_set() and not ending.is_set():
                ended = {"terminated": {"exitCode": self.run_container(), "finishedAt": timestamp()}}
                if not self.deleted.is_set() and not ending.is_set():
                    self.report(ended)
                    self.deleted.wait(RESTART_SECONDS)
                    self.restarts += 1
            if not ending.is_set():
                self.report(ended, phase="Failed")
                api("DELETE", f"/pods/{self.pod}", {"gracePeriodSeconds": 0})
        finally:
            if self.process is not None:
                self.process.kill()
                self.process.wait()

    def run_container(self) -> int:
        variables = self.environment()
        running = {"running": {"startedAt": timestamp()}}
        with open(self.file("out"), "ab") as out:
            process = self.process = subprocess.Popen(COMMAND, env=variables, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        self.event("start")
        self.file("address").write_text(self.address)
        self.file("pid").write_text(str(process.pid))
        self.report(running)
        threading.Thread(target=self.probe, args=(process, running), daemon=True).start()
        while process.poll() is None and not ending.is_set() and not self.deleted.wait(RELIST_SECONDS):
            pass
        if process.poll() is not None or ending.is_set():
            self.event("end" if process.poll() is None else "kill")
            process.kill()
        else:
            self.stop(process)
        code = process.wait()
        self.file("pid").unlink()
        return abs(code)

    def stop(self, process: subprocess.Popen[bytes]) -> None:
        self.event("stop")
        begun = time.monotonic()
        process.terminate()
        try:
            process.wait(self.grace_seconds)
            with open(self.file("out"), "a") as out:
                out.write(f"CLOSED {int(1000 * (time.monotonic() - begun))}\n")
        except subprocess.TimeoutExpired:
            process.kill()

    def probe(self, process: subprocess.Popen[bytes], running: Json) -> None:
        startup, readiness, liveness = (
            Probe(self.container, f"{kind}Probe", self.address) for kind in ("startup", "readiness", "liveness"))
        is_ready = False
        while process.poll() is None and not self.deleted.is_set():
            if (liveness if startup.passes else startup).has_failed():
                process.kill()
            elif startup.passes:
                readiness.has_failed()
                if readiness.passes != is_ready and process.poll() is None:
                    is_ready = readiness.passes
                    self.report(running, is_ready)
            time.sleep(LOOK_SECONDS)


def main() -> None:
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *unused: ending.set())
    pods: dict[str, Pod] = {}
    while not ending.wait(LOOK_SECONDS):
        try:
            listed = api("GET", "/pods")["items"]
        except OSError as failure:
            print(f"The pods can't be listed: {failure}", file=sys.stderr)
            continue
        for pod in (each for each in listed if "nodeName" in each["spec"]):
            metadata = pod["metadata"]
            runner = pods.setdefault(metadata["uid"], Pod(pod, f"{NETWORK}.{len(pods) + 1}"))
            if "deletionTimestamp" in metadata and not runner.deleted.is_set():
                runner.grace_seconds = metadata["deletionGracePeriodSeconds"]
                runner.deleted.set()
            if runner.ident is None:
                runner.start()


main()
