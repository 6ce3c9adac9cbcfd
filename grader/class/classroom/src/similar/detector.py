"""Compares the folders in submissions/ with each other, without the code in base/, and prints the pairs as JSON.

The argument is the number of the class's last hand-in. Folders with higher numbers are not compared with each other.
"""

import io
import itertools
import json
import re
import sys
from pathlib import Path

import copydetect

# In characters of code without layout and comments, in which each name is one letter.
SHORTEST_MATCH = 34
LEAST_OVERLAP = 250
# Of one of the two submissions.
LEAST_SHARE = 0.5


def fingerprint(folder, base):
    code = "\n".join(path.read_text(encoding="utf-8") for path in sorted(folder.rglob("*.rs")))
    # The lexer takes doc comments for strings, which would count.
    code = re.sub(r"//[/!]", "// ", code)
    code = re.sub(r"/\*(?=[*!])", "/* ", code)
    # A formatter also sorts imports, and adds or removes commas, braces and semicolons.
    code = re.sub(r"(?m)^\s*(pub(\([\w :]*\))? )?use [\w\s:{},*]*;", " ", code)
    code = re.sub(r"[,;{}]", " ", code)
    return copydetect.CodeFingerprint("all.rs", SHORTEST_MATCH, 1, base, language="rust", fp=io.StringIO(code))


base = list(fingerprint(Path("base"), []).hashes)
works = sorted((int(folder.name), fingerprint(folder, base)) for folder in Path("submissions").iterdir())
pairs = []
for (first, one), (second, other) in itertools.combinations(works, 2):
    if first > int(sys.argv[1]):
        break
    overlap, shares, _ = copydetect.compare_files(one, other)
    if overlap >= LEAST_OVERLAP and max(shares) >= LEAST_SHARE:
        percent = [min(100, int(100 * share)) for share in shares]
        pairs.append([[first, percent[0]], [second, percent[1]]])
pairs.sort(key=lambda pair: -(pair[0][1] + pair[1][1]))
print(json.dumps({"version": copydetect.__version__, "pairs": pairs}))
