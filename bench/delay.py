#!/usr/bin/env python3
"""delay.py DEVICE MILLISECONDS: returns each IPv4 packet of a TUN device after a delay, with its addresses swapped.

The device's peer address then reaches this machine as if it were far away. Unlike a proxy, this delays TCP's
acknowledgements too, and unlike netem, it needs no optional kernel module."""
import fcntl
import select
import struct
import sys
import time
from collections import deque

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


def main(device, milliseconds):
    delayed = deque()
    with open("/dev/net/tun", "r+b", buffering=0) as tun:
        fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", device.encode(), IFF_TUN | IFF_NO_PI))
        while True:
            timeout = max(0, delayed[0][0] - time.monotonic()) if delayed else None
            if select.select([tun], [], [], timeout)[0] and (packet := tun.read(1 << 16))[0] >> 4 == 4:
                # Swapping the addresses changes no checksum.
                swapped = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
                delayed.append((time.monotonic() + float(milliseconds) / 1000, swapped))
            while delayed and delayed[0][0] <= time.monotonic():
                tun.write(delayed.popleft()[1])


if __name__ == "__main__":
    main(*sys.argv[1:])
