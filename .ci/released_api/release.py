"""The items of the release and their public paths, read from rustdoc's JSON.

The crate `rustdoc-types` documents the format.
"""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

FORMAT_VERSION = 57

KEYWORDS = frozenset(
    "abstract as async await become box break const continue do dyn else enum extern false final fn for gen if impl in "
    "let loop macro match mod move mut override priv pub ref return static struct trait true try type typeof unsafe "
    "unsized use virtual where while yield".split()
)

Json = Any


class SetupFault(Exception):
    """The check could not be made, so nothing is known about the interfaces."""


class Definition(NamedTuple):
    """Identifies an item across crates. The path may lead through private modules."""

    path: tuple[str, ...]
    kind: str


def identifier(name: str) -> str:
    return f"r#{name}" if name in KEYWORDS else name


def tagged(value: Json) -> tuple[str, Json]:
    """Splits a serialised Rust enum into the name of its variant and its content."""
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


class Crate:
    def __init__(self, file: Path) -> None:
        self.json = json.loads(file.read_bytes())
        if (found := self.json["format_version"]) != FORMAT_VERSION:
            raise SetupFault(
                f"rustdoc wrote format {found}, but this check reads format {FORMAT_VERSION} (Rust 1.95); use that "
                f"toolchain, or adapt {Path(__file__).parent} to the changelog of the crate rustdoc-types"
            )
        self.root = self.item(self.json["root"])
        self.name: str = self.root["name"]

    def item(self, id: int) -> Json:
        return self.json["index"][str(id)]

    def definition(self, id: int) -> Definition | None:
        if summary := self.json["paths"].get(str(id)):
            return Definition(tuple(summary["path"]), summary["kind"])
        # A private module has no path, but a glob can re-export its members.
        if "module" in self.json["index"].get(str(id), {}).get("inner", {}):
            return Definition((self.name, str(id)), "module")
        return None

    def library_file(self, id: int) -> Path:
        """The compiled library that defines an item of another crate."""
        return Path(self.json["external_crates"][str(self.json["paths"][str(id)]["crate_id"])]["path"])

    def own_items(self) -> Iterator[Json]:
        return (item for item in self.json["index"].values() if item["crate_id"] == 0)


@dataclass
class Export:
    """An item with all its public paths, of which the first is the most direct."""

    paths: list[str]
    source: tuple[Crate, Json] | None  # None for what is re-exported from another project or a hidden module.


class Release:
    def __init__(self, files: list[Path]) -> None:
        self.crates = {crate.name: crate for crate in map(Crate, files)}
        self._sources = {
            definition: (crate, item)
            for crate in self.crates.values()
            for item in crate.own_items()
            if (definition := crate.definition(item["id"]))
        }
        found: dict[Definition, list[tuple[str, ...]]] = {}
        for name in self.crates:
            for path, definition in self._walk((name,), Definition((name,), "module"), ()):
                found.setdefault(definition, []).append(path)
        self.exports: dict[Definition, Export] = {}
        for definition, paths in found.items():
            paths.sort(key=lambda path: (path[0] != definition.path[0], len(path), path))
            written = ["::".join(map(identifier, path)) for path in paths]
            self.exports[definition] = Export(written, self._sources.get(definition))

    def _walk(
        self, path: tuple[str, ...], definition: Definition, parents: tuple[Definition, ...]
    ) -> Iterator[tuple[tuple[str, ...], Definition]]:
        yield path, definition
        if definition.kind == "module" and definition not in parents:
            for name, member in self._members(definition):
                yield from self._walk((*path, name), member, (*parents, definition))

    def _members(self, parent: Definition) -> list[tuple[str, Definition]]:
        """The names in a module or an enum, with globs expanded."""
        if parent not in self._sources:
            if parent.path[0] in self.crates:
                raise SetupFault(f"rustdoc does not describe {'::'.join(parent.path)}")
            return []
        crate, item = self._sources[parent]
        content = tagged(item["inner"])[1]
        named: list[tuple[str, Definition]] = []
        globbed: list[tuple[str, Definition]] = []
        members = [crate.item(id) for id in content["items" if parent.kind == "module" else "variants"]]
        uses = [use for member in members if (use := member["inner"].get("use"))]
        resolved = {use["name"] for use in uses if use["id"] is not None}
        for member in members:
            use = member["inner"].get("use")
            # A name that is also one of the compiler's attributes, such as `sanitize`, is listed a second time for that.
            if use and use["id"] is None and use["name"] in resolved:
                continue
            definition = crate.definition((use or member)["id"])
            if definition is None and use and not use["is_glob"]:
                # rustdoc does not describe an item of a hidden module, even if it is re-exported.
                definition = Definition((*parent.path, use["name"]), "hidden")
            if definition is None:
                raise SetupFault(f"rustdoc does not say what {(use or member)['name']} is in {'::'.join(parent.path)}")
            if use and use["is_glob"]:
                globbed += self._members(definition)
            elif (name := (use or member)["name"]) != "_":
                named.append((name, definition))
        taken = {(name, namespace(definition)) for name, definition in named}
        return named + [
            (name, definition) for name, definition in globbed if (name, namespace(definition)) not in taken
        ]


def namespace(definition: Definition) -> str:
    return {"function": "value", "constant": "value", "static": "value", "macro": "macro"}.get(definition.kind, "type")
