"""Draws a treemap of a domain: one rectangle per key, proportional to the size of its values.

    draw.py DOMAIN FILE.svg [DEPTH]

Treats keys such as images/status.png as paths: the files of a directory are side by side and have one colour.
With a DEPTH of 1 there is one rectangle for all of images.
"""

import os
import sys
from collections import Counter
from html import escape
from zlib import crc32

from ringo import Ringo, ringo_reader

WIDTH, HEIGHT = 1200, 800


def sizes(domain, depth):
    """Reads all entries of a domain, and returns the bytes of each key, truncated to a path depth."""
    total = Counter()
    with Ringo(os.environ.get("RINGO_URL", "http://127.0.0.1:15000")) as ringo:
        with ringo.open_entries(domain) as stream:
            for entry in ringo_reader(stream):
                path = entry.key.decode(errors="replace").split("/")
                total["/".join(path[:depth])] += len(entry.value)
    return sorted(item for item in total.items() if item[1])


def rectangles(items, x, y, width, height):
    """Cuts a rectangle in two, each half with about half of the bytes, until each key has its own."""
    if len(items) == 1:
        yield *items[0], x, y, width, height
        return
    total = sum(size for _, size in items)
    first, cut = items[0][1], 1
    while cut < len(items) - 1 and first + items[cut][1] / 2 < total / 2:
        first += items[cut][1]
        cut += 1
    share = first / total
    if width > height:
        yield from rectangles(items[:cut], x, y, width * share, height)
        yield from rectangles(items[cut:], x + width * share, y, width * (1 - share), height)
    else:
        yield from rectangles(items[:cut], x, y, width, height * share)
        yield from rectangles(items[cut:], x, y + height * share, width, height * (1 - share))


def svg(items):
    yield f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" font-family="sans-serif">'
    for key, size, x, y, width, height in rectangles(items, 0, 0, WIDTH, HEIGHT):
        colour = f"hsl({crc32(os.path.dirname(key).encode()) % 360} 60% 75%)"
        yield f'<svg x="{x:.1f}" y="{y:.1f}" width="{width:.1f}" height="{height:.1f}">'
        yield f"<title>{escape(key)}: {size:,} bytes</title>"
        yield f'<rect width="100%" height="100%" fill="{colour}" stroke="white"/>'
        if width > 40 and height > 16:
            yield f'<text x="4" y="14" font-size="12">{escape(os.path.basename(key))}</text>'
        yield "</svg>"
    yield "</svg>"


domain, file = sys.argv[1:3]
items = sizes(domain, int(sys.argv[3]) if len(sys.argv) > 3 else None)
if not items:
    sys.exit(f"The domain {domain} has no values to draw.")
with open(file, "w", encoding="utf-8") as out:
    out.write("\n".join(svg(items)))
print(f"{file}: {len(items)} keys, {sum(size for _, size in items):,} bytes")
