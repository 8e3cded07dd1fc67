"""A network with a delay between its hosts: distance.py MILLISECONDS HOSTS

Each host is a network namespace with one TUN device. This program passes their packets on after the delay, so it needs no netem.
Its first line of output has a process of each host, for nsenter. The hosts have the addresses from 192.0.2.1 on.
The namespace of this program is one more host, so run it in a new one.
It answers each line of input with the number of packets so far, without TCP's bare acknowledgements. It ends with its input.
"""
import collections
import fcntl
import os
import selectors
import socket
import struct
import subprocess
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001
MTU = 9000


def add_host(number: int, process: int) -> int:
    """Connects the namespace of a process, and returns its device."""
    device = os.open("/dev/net/tun", os.O_RDWR)
    name = f"host{number}"
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TUN_WITHOUT_HEADER))
    subprocess.run(["ip", "link", "set", name, "netns", str(process)], check=True)
    setup = f"link set lo up\naddress add 192.0.2.{number}/24 dev {name}\nlink set {name} mtu {MTU} up\n"
    subprocess.run(["nsenter", f"--net=/proc/{process}/ns/net", "ip", "-batch", "-"], input=setup, text=True, check=True)
    return device


def start_keeper() -> subprocess.Popen[bytes]:
    """Returns a process that keeps a new namespace until this program ends."""
    keeper = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; read -r _"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    assert keeper.stdout
    keeper.stdout.readline()
    return keeper


def has_data(packet: bytes) -> bool:
    header = (packet[0] & 15) * 4
    return packet[9] != socket.IPPROTO_TCP or len(packet) > header + (packet[header + 12] >> 4) * 4


def relay(devices: dict[bytes, int], delay: float) -> None:
    on_the_way: collections.deque[tuple[float, int, bytes]] = collections.deque()
    packets = 0
    selector = selectors.SelectSelector()  # epoll rounds its wait up to milliseconds
    for source in [sys.stdin.fileno(), *devices.values()]:
        selector.register(source, selectors.EVENT_READ)
    while True:
        for ready, _ in selector.select(on_the_way[0][0] - time.monotonic() if on_the_way else None):
            data = os.read(ready.fd, MTU)
            if ready.fd == sys.stdin.fileno():
                if not data:
                    return
                print(packets, flush=True)
            elif data[0] >> 4 == 4 and data[16:20] in devices:
                on_the_way.append((time.monotonic() + delay, devices[data[16:20]], data))
                packets += has_data(data)
        while on_the_way and on_the_way[0][0] <= time.monotonic():
            os.write(*on_the_way.popleft()[1:])


if __name__ == "__main__":
    keepers = [start_keeper() for _ in range(int(sys.argv[2]))]
    processes = [keeper.pid for keeper in keepers]
    hosts = {bytes([192, 0, 2, number]): add_host(number, process) for number, process in enumerate([*processes, os.getpid()], 1)}
    print(*processes, flush=True)
    relay(hosts, float(sys.argv[1]) / 1000)
