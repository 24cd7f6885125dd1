#!/usr/bin/env python3
"""uncache.py DIRECTORY [PREFIX]: writes the logs of the partitions whose names begin so, or else all files,
to their disk, and takes them out of the page cache."""
import os
import sys
from pathlib import Path

pattern = f"{sys.argv[2]}*/*.log" if sys.argv[2:] else "*"
for log in filter(Path.is_file, Path(sys.argv[1]).rglob(pattern)):
    file = os.open(log, os.O_RDONLY)
    os.fsync(file)
    os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
    os.close(file)
