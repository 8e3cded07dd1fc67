"""etcd3gw, which speaks JSON, with one client at each of three nodes."""
from etcd3gw.client import Etcd3Client

from checks import nodes, same

a, b, c = [Etcd3Client(host, port, timeout=60, api_path="/v3/") for host, port in nodes()]


def members():
    ids = {member["ID"] for member in a.members()}
    same(len(ids), 3)
    same(b.status()["leader"] in ids, True)


def keys():
    a.put("/gw/k/1", b"\0\xff")
    b.put("/gw/k/2", "")
    same(c.get("/gw/k/1"), [b"\0\xff"])
    found = c.get_prefix("/gw/k/", sort_order="descend", sort_target="mod")
    same([(about["key"], value) for value, about in found], [(b"/gw/k/2", b""), (b"/gw/k/1", b"\0\xff")])
    same([client.delete_prefix("/gw/k/") for client in (a, b)], [True, False])
    same(c.get("/gw/k/1"), [])


def transactions():
    same([client.create("/gw/once", "first") for client in (a, b)], [True, False])
    same([client.replace("/gw/once", "first", "second") for client in (b, c)], [True, False])
    same(a.get("/gw/once"), [b"second"])


def watches():
    a.put("/gw/w/1", "before")
    revision = a.get("/gw/w/1", metadata=True)[0][1]["mod_revision"]
    events, cancel = c.watch_prefix("/gw/w/", start_revision=revision)
    try:
        same(next(events)["kv"]["value"], b"before")
        a.put("/gw/unseen", "x")
        b.put("/gw/w/1", "after")
        a.delete("/gw/w/1")
        seen = [next(events), next(events)]
        same([(event.get("type"), event["kv"].get("value")) for event in seen], [(None, b"after"), ("DELETE", None)])
    finally:
        cancel()


def leases():
    lease = a.lease(600)
    b.put("/gw/leased", "x", lease=lease)
    same((lease.refresh(), lease.keys()), (600, [b"/gw/leased"]))
    same(0 < lease.ttl() <= 600, True)
    lease.revoke()
    same((c.get("/gw/leased"), lease.ttl(), lease.refresh()), ([], -1, -1))


def locks():
    held, rival = a.lock("gw", ttl=600), b.lock("gw", ttl=600)
    same((held.acquire(), rival.acquire()), (True, False))
    same((held.is_acquired(), rival.is_acquired(), held.refresh()), (True, False, 600))
    same((held.release(), rival.acquire(), rival.release()), (True, True, True))


for step in (members, keys, transactions, watches, leases, locks):
    print(step.__name__, flush=True)
    step()
