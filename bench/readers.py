#!/usr/bin/env python3
"""readers.py SYSTEM SERVER PID WARM-SECONDS SECONDS COUNT...: fills the six partitions of the topic
"readers", and has COUNT connections read them again and again. Prints a row of JSON for each count.

Each reader has a fetch session and the limits of a stock consumer. It reads the headers of an
answer, and lets the kernel drop the records: a copy would cost more than the broker's whole work.
Java's sockets can't do that."""
import json
import os
import select
import socket
import struct
import sys
import time
from pathlib import Path

TOPIC = struct.pack(">h7s", 7, b"readers")
PARTITIONS = range(6)
BATCHES = 2000
RECORDS = 100
PRODUCE, PRODUCE_VERSION, FETCH, FETCH_VERSION = 0, 8, 1, 11
ANSWER = struct.Struct(f">12xhi4x{len(TOPIC)}xi")  # error, session, partitions
PARTITION = struct.Struct(">ih32xi")  # index, error, bytes of records
DROPPED = bytearray(1 << 20)


def varint(value):
    value <<= 1
    return bytes([value] if value < 128 else [value & 127 | 128, value >> 7])


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def batch():
    """Records without keys, with values of 100 bytes."""
    now = int(time.time() * 1000)
    rest = struct.pack(">hiqqqhii", 0, RECORDS - 1, now, now, -1, -1, -1, RECORDS)
    for i in range(RECORDS):
        record = b"\0\0" + varint(i) + b"\1" + varint(100) + bytes(100) + b"\0"
        rest += varint(len(record)) + record
    return struct.pack(">qiibI", 0, 9 + len(rest), 0, 2, crc32c(rest)) + rest


BATCH = batch()


def connect(server):
    host, port = server.split(":")
    return socket.create_connection((host, int(port)))


def send(peer, api, version, body):
    peer.sendall(struct.pack(">ihhih", 10 + len(body), api, version, 0, 0) + body)


def fill(server):
    with connect(server) as peer, peer.makefile("rb") as answers:
        for partition in PARTITIONS:
            left = BATCHES
            while left:
                head = struct.pack(">hhii", -1, 1, 30000, 1) + TOPIC + struct.pack(">iii", 1, partition, len(BATCH))
                send(peer, PRODUCE, PRODUCE_VERSION, head + BATCH)
                answer = answers.read(int.from_bytes(answers.read(4), "big"))
                (error,) = struct.unpack_from(">h", answer, 16 + len(TOPIC))
                if error not in (0, 3, 6):  # these two come until the broker leads the partition
                    sys.exit(f"a batch was refused: error {error}")
                left -= error == 0


def receive(peer, size, flags=0):
    """Yields whenever it has to wait. Returns the bytes, unless the flags drop them."""
    kept = b""
    while size:
        try:
            count = peer.recv_into(DROPPED, min(size, len(DROPPED)), flags | socket.MSG_DONTWAIT)
        except BlockingIOError:
            yield
            continue
        if not count:
            sys.exit("the broker has closed a connection")
        kept += b"" if flags else DROPPED[:count]
        size -= count
    return kept


def read(peer, done):
    """Fetches for ever, and adds the batches to done[0]."""
    at = [0 for _ in PARTITIONS]
    session = epoch = 0
    while True:
        head = struct.pack(">iiiibiii", -1, 500, 1, 50 << 20, 0, session, epoch, 1) + TOPIC
        wanted = b"".join(struct.pack(">iiqqi", i, -1, at[i] * RECORDS, -1, 1 << 20) for i in PARTITIONS)
        send(peer, FETCH, FETCH_VERSION, head + struct.pack(">i", len(at)) + wanted + bytes(6))
        yield
        error, session, partitions = ANSWER.unpack((yield from receive(peer, ANSWER.size)))
        if error or not session:
            sys.exit(f"a fetch has no session: error {error}")
        epoch += 1
        for _ in range(partitions):
            i, error, size = PARTITION.unpack((yield from receive(peer, PARTITION.size)))
            if error:
                sys.exit(f"a partition was refused: error {error}")
            yield from receive(peer, size, socket.MSG_TRUNC)
            done[0] += size // len(BATCH)
            at[i] = (at[i] + size // len(BATCH)) % BATCHES


def cpu(pid):
    fields = Path("/proc", pid, "stat").read_text().rpartition(") ")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(server, pid, count, seconds):
    done = [0]
    peers = [connect(server) for _ in range(count)]
    readers = {peer.fileno(): read(peer, done) for peer in peers}
    with select.epoll() as ready:
        for number, reader in readers.items():
            ready.register(number, select.EPOLLIN)
            next(reader)
        for span in (0.5, seconds):  # the first lets the windows of the connections grow
            done[0] = 0
            began, broker, own = time.monotonic(), cpu(pid), time.process_time()
            while (took := time.monotonic() - began) < span:
                for number, _ in ready.poll(0.1):
                    next(readers[number])
    records = done[0] * RECORDS
    row = {
        "x": count,
        "records_per_s": round(records / took),
        "cpu_us_per_record": round((cpu(pid) - broker) * 1e6 / records, 5),
        "client_cores": round((time.process_time() - own) / took, 2),
    }
    for peer in peers:
        peer.close()
    return row


def main(system, server, pid, warm, seconds, *counts):
    fill(server)
    measure(server, pid, int(counts[-1]), float(warm))
    for count in counts:
        row = {"system": system, "row": "readers", **measure(server, pid, int(count), float(seconds))}
        print(json.dumps(row, separators=(",", ":")), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
