"""python-etcd3, which speaks gRPC, with one client at each of three nodes."""
import etcd3
from etcd3.events import DeleteEvent, PutEvent

from checks import nodes, same

a, b, c = [etcd3.client(host, port, timeout=60) for host, port in nodes()]


def members():
    same(len(list(a.members)), 3)
    same(len({client.status().leader.id for client in (a, b, c)}), 1)
    same(list(a.list_alarms()), [])


def keys():
    a.put("/etcd3/k/1", "old")
    same(b.put("/etcd3/k/1", b"\0\xff", prev_kv=True).prev_kv.value, b"old")
    b.put("/etcd3/k/2", "other")
    value, about = c.get("/etcd3/k/1")
    same((value, about.version), (b"\0\xff", 2))
    same([value for value, _ in c.get_prefix("/etcd3/k/", sort_order="descend")], [b"other", b"\0\xff"])
    same(a.delete_prefix("/etcd3/k/").deleted, 2)
    same(c.get("/etcd3/k/1"), (None, None))


def transactions():
    same([client.put_if_not_exists("/etcd3/once", "first") for client in (a, b)], [True, False])
    same([client.replace("/etcd3/once", "first", "second") for client in (b, c)], [True, False])
    do = a.transactions
    succeeded, answers = a.transaction(compare=[do.version("/etcd3/once") > 2], success=[], failure=[do.get("/etcd3/once")])
    same((succeeded, answers[0][0][0]), (False, b"second"))


def watches():
    events, cancel = c.watch_prefix("/etcd3/w/", prev_kv=True)
    a.put("/etcd3/w/1", "x")
    a.put("/etcd3/unseen", "x")
    b.delete("/etcd3/w/1")
    put, delete = next(events), next(events)
    same((type(put), put.key, put.value), (PutEvent, b"/etcd3/w/1", b"x"))
    same((type(delete), delete.prev_value), (DeleteEvent, b"x"))
    cancel()


def leases():
    lease = a.lease(600)
    b.put("/etcd3/leased", "x", lease=lease)
    same((lease.granted_ttl, list(lease.keys)), (600, [b"/etcd3/leased"]))
    same([answer.TTL for answer in lease.refresh()], [600])
    lease.revoke()
    same((c.get("/etcd3/leased")[0], lease.remaining_ttl), (None, -1))


def locks():
    # With tenacity 8, as in Debian 12, this client fails whenever it has to wait for a lock. So the rival asks only if it is free.
    held, rival = a.lock("etcd3", ttl=600), b.lock("etcd3", ttl=600)
    same(held.acquire(), True)
    same((held.is_acquired(), rival.is_acquired(), rival.release()), (True, False, False))
    same(b.put_if_not_exists(rival.key, rival.uuid), False)
    same(held.release(), True)
    same(rival.acquire(), True)
    rival.lease.revoke()
    same(rival.is_acquired(), False)


for step in (members, keys, transactions, watches, leases, locks):
    print(step.__name__, flush=True)
    step()
