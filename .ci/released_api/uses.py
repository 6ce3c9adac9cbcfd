"""Writes code that uses each public item of the release in the ways that a program could."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial

from release import Crate, Definition, Export, Json, Release, identifier, tagged
from snippets import call, constant, definition, function, refuse, same_type, satisfies, type_of
from syntax import Generics, Inexpressible, PublicPath, Syntax, angled

# A program cannot rely on these: `Drop` is no useful bound, and the others are unstable.
UNUSABLE_TRAITS = {"Drop", "Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}

# What is used, and a function that writes the code or raises `Inexpressible`.
Draft = tuple[str, Callable[[], str]]


@dataclass(frozen=True)
class Use:
    item: str
    code: str
    omitted: str | None = None  # Why the item is only imported.


class Paths:
    """Names items for the program, and notes which items of other projects it needs."""

    def __init__(self, release: Release) -> None:
        self._release = release
        self.foreign: dict[Definition, str] = {}
        self.foreign_files: set[str] = set()

    def __call__(self, crate: Crate, id: int) -> str:
        definition = crate.definition(id)
        if definition is None:
            raise Inexpressible("it names a private item")
        if definition.path[0] not in self._release.crates:
            self.foreign_files.add(crate.library_file(id).name)
            return self.foreign.setdefault(definition, "::" + "::".join(definition.path))
        if definition not in self._release.exports:
            raise Inexpressible(f"{'::'.join(definition.path)} has no public path")
        return "::" + self._release.exports[definition].paths[0]


def uses(release: Release, public_path: PublicPath) -> Iterator[Use]:
    for (_, kind), export in release.exports.items():
        for path in export.paths:
            imported = f"use ::{path} as _;"
            if kind == "module":
                yield Use(f"module {path}", imported)
            elif kind == "hidden":
                yield Use(path, imported, "it is defined in a hidden module")
            elif export.source is None:
                yield Use(path, imported, "it belongs to another project")
            else:
                crate, item = export.source
                yield from written(item_uses(Syntax(crate, public_path), item, path, export), imported)
    for crate in release.crates.values():
        for item in crate.own_items():
            if (block := item["inner"].get("impl")) and not block["blanket_impl"] and not block["is_negative"]:
                yield from written(impl_uses(Syntax(crate, public_path), block), "")


def written(drafts: Iterator[Draft], imported: str) -> Iterator[Use]:
    for item, write in drafts:
        try:
            yield Use(item, write())
        except Inexpressible as reason:
            yield Use(item, imported, str(reason))


def item_uses(syntax: Syntax, item: Json, path: str, export: Export) -> Iterator[Draft]:
    kind, content = tagged(item["inner"])
    if kind == "function":
        yield f"function {path}", partial(call, syntax, content, f"::{path}", Generics())
    elif kind in ("constant", "static"):
        yield f"{kind} {path}", partial(constant, syntax, content, f"::{path}", Generics(), kind == "constant")
    elif kind in ("struct", "enum", "type_alias"):
        yield f"type {path}", partial(same_type, syntax, content, path, export.paths[0])
        if kind != "type_alias":
            yield from data_uses(syntax, item, path)
    elif kind == "trait":
        yield from trait_uses(syntax, content, path)
    else:
        yield f"{kind} {path}", partial(refuse, f"it is a {kind}")


def data_uses(syntax: Syntax, item: Json, path: str) -> Iterator[Draft]:
    kind, content = tagged(item["inner"])
    generics = syntax.generics(content["generics"])
    owner = f"::{path}{angled(generics.names)}"
    syntax = replace(syntax, self_type=owner)

    def field_type(shape: str, name: str, type_: Json) -> str:
        body = f"match it {{ ::{shape} {{ {name}: field, .. }} => {type_of('field')}, _ => loop {{}} }}"
        return function(generics, [f"it: &{owner}"], f"crate::Type<{syntax.type(type_)}>", body)

    def literal(shape: str, form: str, fields: dict[str, Json]) -> str:
        def filled(value: str) -> str:
            if form == "tuple":
                return f"::{shape}({', '.join(value for _ in fields)})"
            return f"::{shape}" if form == "unit" else f"::{shape} {{ {', '.join(f'{it}: {value}' for it in fields)} }}"

        return function(generics, [f"it: {owner}"], owner, f"if let {filled('_')} = it {{}} {filled('loop {}')}")

    variants = [syntax.crate.item(id) for id in content.get("variants", [])]
    shapes = [(path, item)] if kind == "struct" else [(f"{path}::{identifier(it['name'])}", it) for it in variants]
    for shape, source in shapes:
        form, fields, is_complete = layout(syntax, source)
        for name, type_ in fields.items():
            yield f"field {shape}.{name}", partial(field_type, shape, name, type_)
        if is_complete:
            yield f"literal and complete pattern of {shape}", partial(literal, shape, form, fields)
        elif kind == "enum":
            body = f"matches!(it, ::{shape} {{ .. }})"
            yield f"variant {shape}", partial(function, generics, [f"it: {owner}"], "bool", body)
    if kind == "enum" and "non_exhaustive" not in item["attrs"] and not content["has_stripped_variants"]:
        arms = "".join(f"::{shape} {{ .. }} => (), " for shape, _ in shapes)
        yield (
            f"exhaustive match of {path}",
            partial(function, generics, [f"it: {owner}"], "()", f"match it {{ {arms}}}"),
        )


def layout(syntax: Syntax, item: Json) -> tuple[str, dict[str, Json], bool]:
    """The form of a struct or a variant, its public fields, and whether other crates can construct it."""
    form, content = tagged(tagged(item["inner"])[1]["kind"])
    if content is None:
        form, ids, is_complete = "unit", [], True
    elif form == "tuple":
        ids, is_complete = content, None not in content
    else:
        form, ids, is_complete = "named", content["fields"], not content["has_stripped_fields"]
    fields = [syntax.crate.item(id) for id in ids if id is not None]
    types = {identifier(field["name"]): field["inner"]["struct_field"] for field in fields}
    return form, types, is_complete and "non_exhaustive" not in item["attrs"]


def member_uses(syntax: Syntax, ids: list[int], owner: str, label: str, generics: Generics) -> Iterator[Draft]:
    for member in map(syntax.crate.item, ids):
        name, (kind, content) = identifier(member["name"]), tagged(member["inner"])
        if kind == "function":
            yield f"method {label}::{name}", partial(call, syntax, content, f"<{owner}>::{name}", generics)
        elif kind == "assoc_const":
            yield f"constant {label}::{name}", partial(constant, syntax, content, f"<{owner}>::{name}", generics)


def impl_uses(syntax: Syntax, block: Json) -> Iterator[Draft]:
    trait = block["trait"]
    if trait and trait["path"].rpartition("::")[2] in UNUSABLE_TRAITS:
        return
    named = replace(syntax, elided="'subject")
    try:
        subject = named.type(block["for"])
        syntax, named = replace(syntax, self_type=subject), replace(named, self_type=subject)
        implemented = trait and named.path(trait)
    except Inexpressible:
        return  # The type or the trait is private, so the block is no part of the interface.
    label = subject.removeprefix("::")

    def generics() -> Generics:
        found = syntax.generics(block["generics"])
        if block["is_synthetic"]:  # Rustdoc leaves out the bounds that the type itself has.
            owner = syntax.crate.item(block["for"]["resolved_path"]["id"])
            found += syntax.generics(tagged(owner["inner"])[1]["generics"])
        return found + Generics(("'subject",) if "'subject" in f"{subject}{implemented}" else ())

    def implementation() -> str:
        inside = replace(named, traits={("Self", trait["id"]): trait})
        types = [
            f"{member['name']} = {inside.type(content['type'])}"
            for member in map(syntax.crate.item, block["items"])
            if (content := member["inner"].get("assoc_type")) and not content["generics"]["params"]
        ]
        # Operators such as `Add` take `Self` by value unless they are given another type.
        sized = " + Sized" * ("resolved_path" in block["for"] or "borrowed_ref" in block["for"])
        return satisfies(generics(), subject, named.path(trait, types) + sized)

    if trait:
        yield f"impl {implemented.removeprefix('::')} for {label}", implementation
    else:
        yield from member_uses(syntax, block["items"], subject, label, generics())


def trait_uses(syntax: Syntax, trait: Json, path: str) -> Iterator[Draft]:
    members = [syntax.crate.item(id) for id in trait["items"]]
    types = {it["name"]: it["inner"]["assoc_type"] for it in members if "assoc_type" in it["inner"]}
    caller = replace(syntax, self_type="Subject")
    own = caller.generics(trait["generics"])
    bound = f"::{path}{angled(own.names)}"
    generics = own + Generics(("Subject",), (f"Subject: {bound}",))

    def promises() -> str:
        constraints = [f"{name}: {caller.bounds(it['bounds'])}" for name, it in types.items()]
        promised = [f"::{path}{angled(own.names + constraints)}", *map(caller.bound, trait["bounds"])]
        return satisfies(generics, "Subject", " + ".join(promised))

    def as_object() -> str:
        arguments = angled(own.names + [f"{name} = {name}" for name in types])
        return function(own + Generics(tuple(types)), [f"_: &dyn ::{path}{arguments}"], "()", "")

    def implementation(chosen: list[Json]) -> str:
        """The implementor is generic, so it has the released supertraits and bounds by assumption, and no others."""
        parameters = ("Subject", *(f"The{name}" for name in types))
        assumed = [f"The{name}: {syntax.bounds(it['bounds'])}" for name, it in types.items()]
        assumed.append(f"Self: {syntax.bounds(trait['bounds'])}")
        all_ = syntax.generics(trait["generics"]) + Generics(parameters, tuple(assumed))
        return (
            f"struct Implementor{angled(parameters)}({', '.join(f'Box<{name}>' for name in parameters)}); "
            f"{'unsafe ' * trait['is_unsafe']}impl{all_.declaration} {bound} for Implementor{angled(parameters)}"
            f"{all_.where} {{ {' '.join(definition(syntax, member) for member in chosen)} }}"
        )

    yield f"supertraits and associated types of {path}", promises
    yield from member_uses(caller, trait["items"], f"Subject as {bound}", path, generics)
    if trait["is_dyn_compatible"]:
        yield f"dyn {path}", as_object
    # A blanket implementation leaves no room for another.
    blocks = (syntax.crate.item(id)["inner"]["impl"] for id in trait["implementations"])
    if not any("generic" in block["for"] for block in blocks):
        required = [member for member in members if not is_provided(member)]
        yield f"implementation of {path} with the required items", partial(implementation, required)
        if required != members:
            yield f"implementation of {path} with all items", partial(implementation, members)


def is_provided(member: Json) -> bool:
    kind, content = tagged(member["inner"])
    return bool(content[{"function": "has_body", "assoc_const": "value", "assoc_type": "type"}[kind]])
