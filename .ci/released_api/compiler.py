"""Runs rustc on generated code, against libraries that cargo has already built."""

import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator
from itertools import combinations
from pathlib import Path
from typing import NamedTuple

from release import Definition, Json, SetupFault, identifier

# Modules of other projects whose public name is not a shorter form of their path.
RENAMED_MODULES = {"tonic_health::generated::grpc_health_v1": "tonic_health::pb"}


class Library(NamedTuple):
    name: str
    package: str  # Cargo's id, cut after the part of the version that compatible releases share.
    file: Path


def libraries_in(messages: Path) -> list[Library]:
    """Reads cargo's JSON messages."""
    return [
        Library(message["target"]["name"], re.sub(r"(@(0\.)*\d+)[^@/]*$", r"\1", message["package_id"]), Path(file))
        for message in map(json.loads, messages.read_text().splitlines())
        if message["reason"] == "compiler-artifact"
        for file in message["filenames"]
        if is_importable(file, message)
    ]


def is_importable(file: str, artifact: Json) -> bool:
    """The compiler has to run a macro, so it needs more than metadata. Only the workspace's own macros are imported."""
    if "proc-macro" in artifact["target"]["kind"]:
        return artifact["package_id"].startswith("path+") and not file.endswith(".rmeta")
    return file.endswith(".rmeta")


def folders_in(messages: Path) -> set[Path]:
    """Returns the folders of all libraries and macros in cargo's JSON messages. A newer cargo has a folder for each crate."""
    return {
        Path(file).parent
        for message in map(json.loads, messages.read_text().splitlines())
        if message["reason"] == "compiler-artifact"
        for file in message["filenames"]
        if file.endswith(".rmeta") or "proc-macro" in message["target"]["kind"]
    }


def used_by_workspace(libraries: list[Library]) -> list[Library]:
    """Leaves out what only macros and build scripts use: it may be a second build of a library, with types of its own."""
    loaded = set()
    for library in libraries:
        if library.package.startswith("path+"):
            command = ["rustc", "-Zls=root", str(library.file)]
            listed = subprocess.check_output(command, env=os.environ | {"RUSTC_BOOTSTRAP": "1"}, text=True)
            loaded.update(re.findall(r"^(?:name|\d+) (\S+)", listed, re.MULTILINE))
    return [library for library in libraries if library.file.stem.removeprefix("lib") in loaded]


class Compiler:
    def __init__(self, libraries: Iterable[Library], search: set[Path], folder: Path) -> None:
        """Of several libraries with one name, the code sees the last."""
        files = {library.name: library.file for library in libraries}
        self._folder = folder
        self._options = [f"--extern={name}={file}" for name, file in files.items()]
        self._options += [f"-Ldependency={path}" for path in sorted(search)]
        folder.mkdir(parents=True, exist_ok=True)

    def errors(self, name: str, lines: list[str], prelude: str = "") -> dict[int, Json]:
        """The first error of each line that has one, by index. Each line is a module of its own.

        An error of an early phase hides those of later phases, so the other lines are compiled again until they pass.
        """
        found: dict[int, Json] = {}
        while True:
            file = self._folder / (f"{name}_remainder.rs" if found else f"{name}.rs")
            modules = ("" if index in found else f"mod m{index} {{ {line} }}" for index, line in enumerate(lines))
            file.write_text("\n".join([*modules, prelude]))
            command = ["rustc", "--edition=2024", "--crate-type=lib", "--emit=metadata", "--cap-lints=allow"]
            command += ["--error-format=json", f"--out-dir={self._folder}", *self._options, str(file)]
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode == 0:
                return found
            known = len(found)
            messages = [json.loads(line) for line in result.stderr.splitlines() if line.startswith("{")]
            for message in messages:
                for span in message["spans"]:
                    if span["is_primary"] and span["file_name"] == str(file) and span["line_start"] <= len(lines):
                        found.setdefault(span["line_start"] - 1, message)
            if len(found) == known:
                output = "".join(message["rendered"] for message in messages) or result.stderr
                raise SetupFault(f"rustc failed on {file} without naming a line of it:\n{output}")

    def public_paths(self, definitions: Iterable[Definition]) -> dict[Definition, str]:
        """Finds paths for the items of other projects, which rustdoc names by the module that defines them."""
        candidates = [(definition, path) for definition in definitions for path in shortened(definition)]
        errors = self.errors("paths", [f"use {path};" for _, path in candidates])
        return dict(reversed([candidate for index, candidate in enumerate(candidates) if index not in errors]))


def shortened(definition: Definition) -> Iterator[str]:
    """The paths that result from leaving out modules: as few as possible, and inner ones first."""
    path = "::".join(map(identifier, definition.path))
    for private, public in RENAMED_MODULES.items():
        path = path.replace(private, public)
    crate, *modules, name = path.split("::")
    for count in range(len(modules), -1, -1):
        for kept in combinations(modules, count):
            yield "::".join(["", "std" if crate in ("core", "alloc") else crate, *kept, name])
