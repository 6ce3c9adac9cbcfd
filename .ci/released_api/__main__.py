"""Compiles a program that uses every public item of the release against today's libraries. `.ci/released` runs it."""

import argparse
import gzip
import json
import sys
from pathlib import Path

from compiler import Compiler, Library, folders_in, libraries_in, used_by_workspace
from release import Json, Release, SetupFault
from snippets import PRELUDE
from uses import Paths, Use, uses


def choose_versions(libraries: list[Library], named: list[str]) -> list[Library]:
    """Where a dependency has several versions, the program needs the one that the release's interfaces name."""
    return sorted(libraries, key=lambda library: library.package in named)


def generate(doc: Path, messages: Path, today: list[Library], search: set[Path], folder: Path) -> Json:
    release = Release(sorted(doc.glob("*.json")))
    paths = Paths(release)
    # The first pass only finds out what the interfaces name of other projects.
    list(uses(release, paths))
    named = sorted({it.package for it in libraries_in(messages) if it.file.name in paths.foreign_files})
    # An item that is not found keeps the path of its definition, so that the code which needs it fails.
    paths.foreign |= Compiler(choose_versions(today, named), search, folder).public_paths(paths.foreign)
    program = [[use.item, use.code, use.omitted] for use in uses(release, paths)]
    if all(omitted for _, _, omitted in program):
        raise SetupFault(f"{doc} describes no public item; delete its parent folder and try again")
    return {"libraries": len(release.crates), "dependencies": named, "uses": program}


def check(stored: Json, today: list[Library], search: set[Path], folder: Path) -> int:
    program = [Use(*use) for use in stored["uses"]]
    compiler = Compiler(choose_versions(today, stored["dependencies"]), search, folder)
    imported = [f"{use.item}: {use.omitted}\n" for use in program if use.omitted]
    (folder / "only-imported.txt").write_text("".join(imported))

    errors = compiler.errors("program", [use.code for use in program], PRELUDE)
    for index, error in sorted(errors.items()):
        label = next(span["label"] for span in error["spans"] if span["is_primary"])
        print(f"error: {program[index].item}: {error['message']}")
        print(f"  --> {folder / 'program.rs'}:{index + 1}" + (f": {label}" if label else ""))
    if errors:
        print("Programs that use the release no longer compile. Restore these items; put new data in new types.")
    print(
        f"{stored['libraries']} released libraries: {len(program) - len(imported)} items used, "
        f"{len(imported)} only imported, {len(errors)} broken"
    )
    return 1 if errors else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the generated program, as compressed JSON")
    parser.add_argument("today", type=Path, help="cargo's messages from building today's libraries")
    parser.add_argument("output", type=Path, help="the folder in which the program is compiled")
    parser.add_argument(
        "--generate",
        nargs=2,
        type=Path,
        metavar=("DOC", "MESSAGES"),
        help="only write the program, from the folder with rustdoc's JSON of the release and cargo's messages about it",
    )
    arguments = parser.parse_args()

    today = used_by_workspace(libraries_in(arguments.today))
    search = folders_in(arguments.today)
    if arguments.generate:
        stored = generate(*arguments.generate, today, search, arguments.output)
        arguments.program.write_bytes(gzip.compress(json.dumps(stored).encode(), mtime=0))
        return 0
    return check(json.loads(gzip.decompress(arguments.program.read_bytes())), today, search, arguments.output)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except SetupFault as fault:
        print(f"error: {fault}", file=sys.stderr)
        sys.exit(3)
