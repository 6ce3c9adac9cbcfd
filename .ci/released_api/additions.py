"""Fails if a tool's library has a public item that is neither released nor listed in `offered.txt`.

usage: additions.py JSON...      (rustdoc's description of each library)
"""

import gzip
import json
import re
import sys
from pathlib import Path

from release import Release, SetupFault
from uses import Paths, uses

FOLDER = Path(__file__).parent
OFFERED = FOLDER / "offered.txt"
# Matches the uses that name one item, and captures its path.
ITEM = re.compile(r"(?:module|type|function|constant|static|macro|method|field|variant|supertraits .* of) (.+)")


def paths_in(items: list[str]) -> set[str]:
    return {match[1] for item in items if (match := ITEM.fullmatch(item))}


def released_paths() -> set[str]:
    programs = [json.loads(gzip.decompress(file.read_bytes())) for file in FOLDER.glob("*.json.gz")]
    return paths_in([item for program in programs for item, _, _ in program["uses"]])


def is_within(path: str, parent: str) -> bool:
    return re.match(re.escape(parent) + r"\b", path) is not None


def main() -> int:
    today = Release([Path(file) for file in sys.argv[1:]])
    public = paths_in([use.item for use in uses(today, Paths(today))])
    # The library `grader` only re-exports items, which are reported under their own paths.
    new = {path for path in public - released_paths() if not is_within(path, "grader")}
    offered = [line for line in OFFERED.read_text().splitlines() if line and not line.startswith("#")]

    unlisted = sorted(path for path in new if not any(is_within(path, entry) for entry in offered))
    for path in unlisted:
        print(f"error: {path} is a new public item")
    if unlisted:
        print(f"Make these items private or #[doc(hidden)]. If users need one, list it in {OFFERED}.")
    print(f"{len(today.crates)} libraries: {len(public)} public items, {len(new)} new, {len(unlisted)} of them not listed")
    return 1 if unlisted else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except SetupFault as fault:
        print(f"error: {fault}", file=sys.stderr)
        sys.exit(3)
