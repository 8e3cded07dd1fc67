"""Patroni with two PostgreSQL servers. The first primary is cut off from the store, and the second one is killed."""
import contextlib
import json
import os
import pwd
import select
import shutil
import signal
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import time

import psycopg2

from checks import nodes, same, until

# Patroni needs ttl >= loop_wait + 2 * retry_timeout. The rest is time for a primary to stop on a busy machine.
TIMES = {"ttl": 20, "loop_wait": 1, "retry_timeout": 6}
# PostgreSQL refuses to run as root.
USER = pwd.getpwnam("nobody") if os.geteuid() == 0 else None
AS_USER = {"user": USER.pw_uid, "group": USER.pw_gid, "extra_groups": []} if USER else {}


class Proxy(socketserver.ThreadingTCPServer):
    """Passes connections on to a node, until it is cut."""

    daemon_threads = True

    def __init__(self, node):
        super().__init__(("127.0.0.1", 0), None)
        self.node = node
        self.is_cut = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, client, _):
        with contextlib.suppress(OSError), socket.create_connection(self.node) as node:
            while not self.is_cut:
                for side in select.select([client, node], [], [], 0.1)[0]:
                    data = side.recv(65536)
                    if not data:
                        return
                    (node if side is client else client).sendall(data)


class Member:
    """One Patroni with its PostgreSQL."""

    def __init__(self, folder, name, store):
        self.name = name
        self.port = free_port()
        self.data = f"{folder}/{name}"
        api, database = f"127.0.0.1:{free_port()}", f"127.0.0.1:{self.port}"
        settings = {
            "scope": os.path.basename(folder),
            "name": name,
            "etcd3": store,
            "restapi": {"listen": api, "connect_address": api},
            "watchdog": {"mode": "off"},
            "bootstrap": {
                "dcs": {**TIMES, "postgresql": {"use_pg_rewind": True}},
                "initdb": ["no-sync", "data-checksums", {"auth": "trust"}, {"locale": "C"}],
            },
            "postgresql": {
                "listen": database,
                "connect_address": database,
                "data_dir": self.data,
                "pgpass": f"{self.data}.pgpass",
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                "basebackup": ["no-sync", {"checkpoint": "fast"}],
                "parameters": {"unix_socket_directories": "", "fsync": "off", "shared_buffers": "16MB"},
            },
        }
        with open(f"{self.data}.yaml", "w") as file:
            json.dump(settings, file)
        os.chmod(file.name, 0o644)
        with open(f"{self.data}.log", "w") as log:
            self.patroni = subprocess.Popen([sys.executable, "-m", "patroni", file.name], cwd=folder, stdout=log, stderr=log,
                                            env={"PATH": os.environ["PATH"], "HOME": folder}, start_new_session=True, **AS_USER)

    def ask(self, sql):
        """The first value of the last result; None if the server refuses, or does not answer."""
        try:
            with contextlib.closing(psycopg2.connect(host="127.0.0.1", port=self.port, user="postgres", connect_timeout=10)) as link:
                link.autocommit = True
                cursor = link.cursor()
                cursor.execute(sql)
                return cursor.fetchone()[0]
        except psycopg2.Error:
            return None

    def is_primary(self):
        return self.ask("select not pg_is_in_recovery()") is True

    def rows(self):
        return self.ask("select array_agg(name order by name) from steps")

    def streams(self):
        """Patroni does not promote a replica that lags."""
        return self.ask("select count(*) from pg_stat_wal_receiver where status = 'streaming'") == 1

    def kill(self):
        """Like a crash of its machine. Patroni detaches PostgreSQL, so that needs a signal of its own."""
        if self.patroni.poll() is None:
            os.killpg(self.patroni.pid, signal.SIGKILL)
            self.patroni.wait()
        subprocess.run(["pg_ctl", "stop", "--mode", "immediate", "--pgdata", self.data], cwd="/", capture_output=True, **AS_USER)


class Sampler(threading.Thread):
    """Asks both servers for their role, all the time."""

    def __init__(self, a, b):
        super().__init__(daemon=True)
        self.a, self.b = a, b
        self.samples = self.overlaps = 0
        self.primaries = set()
        self.start()

    def run(self):
        while True:
            primaries = [member for member in (self.a, self.b) if member.is_primary()]
            # The role may have moved between the two questions, so the first server is asked again.
            self.overlaps += len(primaries) == 2 and self.a.is_primary()
            self.primaries.update(member.name for member in primaries)
            self.samples += 1
            time.sleep(0.05)


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def hosts(addresses):
    return [f"{host}:{port}" for host, port in addresses]


def write(row, *members):
    sql = f"create table if not exists steps (name text unique); insert into steps values ('{row}') on conflict do nothing; select true"
    until(f"a primary takes row {row}", lambda: any(member.ask(sql) for member in members))


def scenario(folder, cleanup):
    proxies = [Proxy(node) for node in nodes()]
    a = Member(folder, "a", {"hosts": hosts(proxy.server_address for proxy in proxies), "use_proxies": True})
    cleanup.callback(a.kill)
    write("1", a)
    b = Member(folder, "b", {"hosts": hosts(nodes())})  # it goes on to the URLs of the list of members
    cleanup.callback(b.kill)
    sampler = Sampler(a, b)
    until("b is a replica", lambda: b.streams() and "a" in sampler.primaries)
    write("2", a, b)
    until("both have the rows", lambda: a.rows() == b.rows() == ["1", "2"])

    for proxy in proxies:
        proxy.is_cut = True
    write("3", b)
    print("a was cut off from the store, and b took over")
    for proxy in proxies:
        proxy.is_cut = False
    until("a follows b", lambda: a.streams() and a.rows() == ["1", "2", "3"] and "b" in sampler.primaries)

    b.kill()
    write("4", a)
    same(a.rows(), ["1", "2", "3", "4"])
    print("b was killed, and a took over with all rows")
    print(f"{sampler.overlaps} of {sampler.samples} samples had two primaries")
    same((sampler.is_alive(), sampler.overlaps), (True, 0))


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder = os.path.realpath(tempfile.mkdtemp(prefix="whatnot-patroni."))
    if USER:
        os.chown(folder, USER.pw_uid, USER.pw_gid)
    try:
        with contextlib.ExitStack() as cleanup:
            scenario(folder, cleanup)
    except BaseException:
        print(f"The logs of Patroni are in {folder}")
        raise
    shutil.rmtree(folder)


main()
