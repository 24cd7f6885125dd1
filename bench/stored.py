#!/usr/bin/env python3
"""stored.py SERVER PID TOPIC MIB: reads so much of the topic's first partition, from offset 0 on,
with a stock consumer's limits. Prints the figures as fields of JSON, without braces.

All batches must be of one size. The reader looks at the first header of each answer, and lets the kernel
drop the rest, as readers.py does."""
import socket
import struct
import sys
import time

from readers import DROPPED, FETCH, FETCH_VERSION, PARTITION, connect, cpu, send

HEADER = struct.Struct(">qi11xi")  # base offset, length after these two, last offset delta


def fetch(peer, topic, offset):
    """Returns the next offset, and the bytes of the whole batches before it."""
    head = struct.pack(">iiiibiii", -1, 500, 1, 50 << 20, 0, 0, -1, 1) + topic
    send(peer, FETCH, FETCH_VERSION, head + struct.pack(">iiiqqi", 1, 0, -1, offset, -1, 1 << 20) + bytes(6))
    answer = peer.recv(26 + len(topic) + PARTITION.size, socket.MSG_WAITALL)
    _, error, size = PARTITION.unpack_from(answer, 26 + len(topic))
    if error:
        sys.exit(f"offset {offset} was refused: error {error}")
    if size <= 0:
        return offset, 0
    base, length, last = HEADER.unpack(peer.recv(HEADER.size, socket.MSG_WAITALL))
    if base != offset:
        sys.exit(f"offset {offset} was answered with {base}")
    left = size - HEADER.size
    while left:
        count = peer.recv_into(DROPPED, min(left, len(DROPPED)), socket.MSG_TRUNC)
        if not count:
            sys.exit("the broker has closed the connection")
        left -= count
    batches = size // (12 + length)
    return offset + batches * (last + 1), batches * (12 + length)


def main(server, pid, name, mib):
    topic = struct.pack(">h", len(name)) + name.encode()
    offset = done = 0
    with connect(server) as peer:
        began, broker, own = time.monotonic(), cpu(pid), time.process_time()
        while done < int(mib) << 20:
            offset, size = fetch(peer, topic, offset)
            done += size
    took = time.monotonic() - began
    print(
        f'"read_mib_per_s":{done / took / (1 << 20):.0f},"cpu_s":{cpu(pid) - broker:.2f},'
        f'"client_cores":{(time.process_time() - own) / took:.2f}'
    )


main(*sys.argv[1:])
