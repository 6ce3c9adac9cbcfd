//! Simplifies types to *shapes*, which can be compared without the compiler.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use syn::{GenericArgument, PathArguments, Type};

use super::aliases::{Aliases, MAX_ALIAS_DEPTH};
use super::resolve::PRIMITIVES;

/// The maximum number of parts that are expanded in one type. With nested aliases, a few lines can
/// define a type with millions of parts. Anything beyond the limit is left to the compiler.
pub(super) const MAX_PARTS: usize = 2_000;

/// Type names that are assumed to have their usual meaning, wherever they are imported from.
const STANDARD_TYPES: [&str; 28] = [
    "Arc",
    "BTreeMap",
    "BTreeSet",
    "BinaryHeap",
    "Box",
    "Cell",
    "Duration",
    "HashMap",
    "HashSet",
    "Instant",
    "IpAddr",
    "Mutex",
    "Option",
    "Ordering",
    "Pin",
    "Rc",
    "RefCell",
    "Result",
    "RwLock",
    "SocketAddr",
    "String",
    "SystemTime",
    "Vec",
    "VecDeque",
    "AtomicBool",
    "AtomicU64",
    "AtomicUsize",
    "PhantomData",
];

fn is_standard_type(name: &str) -> bool {
    STANDARD_TYPES.contains(&name) || PRIMITIVES.contains(&name)
}

/// A type without lifetimes, aliases and paths.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Shape {
    /// A name that cannot refer to another type, with its arguments.
    Known(String, Vec<Shape>),
    /// Any other name, which could be an alias for any type.
    Uncertain(String, Vec<Shape>),
    /// A type parameter. Students may rename parameters, so only the compiler can tell two apart.
    Parameter,
    Reference {
        mutable: bool,
        to: Box<Shape>,
    },
    Tuple(Vec<Shape>),
    Slice(Box<Shape>),
    Array(Box<Shape>),
    Dyn,
    /// An `impl Trait` type.
    Opaque,
    /// A type that cannot be determined from syntax alone.
    Unknown,
}

impl Shape {
    /// Counts this shape and all shapes inside it.
    fn count_parts(&self) -> usize {
        1 + match self {
            Self::Known(_, parts) | Self::Uncertain(_, parts) | Self::Tuple(parts) => {
                parts.iter().map(Self::count_parts).sum()
            }
            Self::Reference { to, .. } => to.count_parts(),
            Self::Slice(element) | Self::Array(element) => element.count_parts(),
            Self::Parameter | Self::Dyn | Self::Opaque | Self::Unknown => 0,
        }
    }
}

/// The context that is needed to interpret the names in a type.
#[derive(Debug, Clone)]
pub(super) struct Scope<'a> {
    pub(super) aliases: &'a Aliases,
    /// The names of the items that the contract defines.
    pub(super) contract_names: &'a BTreeSet<String>,
    /// The names that are not expanded as aliases, because they were already reported as wrong.
    pub(super) reported: &'a BTreeSet<String>,
    pub(super) self_ty: Option<Shape>,
    pub(super) parameters: BTreeSet<String>,
    /// How many more parts of the current type may be expanded.
    pub(super) parts_left: Cell<usize>,
}

impl Scope<'_> {
    /// Simplifies `ty` to its shape, expanding at most [`MAX_PARTS`] parts.
    pub(super) fn shape(&self, ty: &Type) -> Shape {
        self.parts_left.set(MAX_PARTS);
        self.shape_within(ty, &BTreeMap::new(), 0)
    }

    /// Takes `count` parts from the current type's budget, and returns whether it had that many.
    fn spend_parts(&self, count: usize) -> bool {
        let left = self.parts_left.get();
        self.parts_left.set(left.saturating_sub(count));
        count <= left
    }

    /// Copies `shape` into the current type. Copies count towards the budget, because otherwise
    /// each use of `type Pair<T> = (T, T)` would double the size.
    fn substitute(&self, shape: &Shape) -> Shape {
        if self.spend_parts(shape.count_parts()) {
            shape.clone()
        } else {
            Shape::Unknown
        }
    }

    /// Returns the shape of a type that was reached by expanding `depth` aliases. `alias_arguments`
    /// has the shape of each type parameter of the innermost one.
    fn shape_within(
        &self,
        ty: &Type,
        alias_arguments: &BTreeMap<String, Shape>,
        depth: usize,
    ) -> Shape {
        if !self.spend_parts(1) {
            return Shape::Unknown;
        }
        let inner = |ty: &Type| self.shape_within(ty, alias_arguments, depth);
        match ty {
            _ if depth > MAX_ALIAS_DEPTH => Shape::Unknown,
            Type::Paren(ty) => inner(&ty.elem),
            Type::Group(ty) => inner(&ty.elem),
            Type::Reference(ty) => Shape::Reference {
                mutable: ty.mutability.is_some(),
                to: Box::new(inner(&ty.elem)),
            },
            Type::Tuple(ty) => Shape::Tuple(ty.elems.iter().map(inner).collect()),
            Type::Slice(ty) => Shape::Slice(Box::new(inner(&ty.elem))),
            Type::Array(ty) => Shape::Array(Box::new(inner(&ty.elem))),
            Type::TraitObject(_) => Shape::Dyn,
            Type::ImplTrait(_) => Shape::Opaque,
            Type::Path(path) if path.qself.is_none() => {
                self.path_shape(&path.path, alias_arguments, depth)
            }
            _ => Shape::Unknown,
        }
    }

    fn path_shape(
        &self,
        path: &syn::Path,
        alias_arguments: &BTreeMap<String, Shape>,
        depth: usize,
    ) -> Shape {
        let Some(last) = path.segments.last() else {
            return Shape::Unknown;
        };
        let name = last.ident.to_string();
        let is_single_segment = path.segments.len() == 1;
        if is_single_segment && last.arguments.is_none() {
            if let Some(shape) = alias_arguments.get(&name) {
                return self.substitute(shape);
            }
            if name == "Self" {
                return self.substitute(self.self_ty.as_ref().unwrap_or(&Shape::Parameter));
            }
            if self.parameters.contains(&name) {
                return Shape::Parameter;
            }
        }
        let first = &path.segments[0].ident;
        if !is_single_segment && (first == "Self" || self.parameters.contains(&first.to_string())) {
            return Shape::Unknown;
        }
        let Some(arguments) = self.argument_shapes(&last.arguments, alias_arguments, depth) else {
            return Shape::Unknown;
        };
        let root = first.to_string();
        let is_standard = !is_single_segment && matches!(&*root, "std" | "core" | "alloc");
        if !is_standard
            && !self.reported.contains(&name)
            && let Some(shape) = self.expand_alias(&name, &arguments, depth)
        {
            // Any other path may start with a crate as well as with one of the submission's modules.
            let is_own = is_single_segment || matches!(&*root, "crate" | "self" | "super");
            return if is_own { shape } else { Shape::Unknown };
        }
        // A `Result` with one argument, such as `io::Result<T>`, is a library's alias that we
        // cannot expand.
        if name == "Result" && arguments.len() != 2 {
            return Shape::Unknown;
        }
        self.named_shape(&name, arguments)
    }

    fn named_shape(&self, name: &str, arguments: Vec<Shape>) -> Shape {
        if is_standard_type(name) || self.contract_names.contains(name) {
            Shape::Known(name.to_owned(), arguments)
        } else {
            Shape::Uncertain(name.to_owned(), arguments)
        }
    }

    /// Expands an alias or a renamed import. Returns `None` if `name` is neither.
    fn expand_alias(&self, name: &str, arguments: &[Shape], depth: usize) -> Option<Shape> {
        // An alias such as `type Duration = u64` applies only in its own module, so we cannot tell
        // which type the name means here.
        let is_bound = self.aliases.alias(name).is_some() || self.aliases.original(name).is_some();
        let is_shadowed = is_bound && name != "Result" && is_standard_type(name);
        if is_shadowed || self.aliases.is_ambiguous(name) {
            return Some(Shape::Unknown);
        }
        if let Some(alias) = self.aliases.alias(name) {
            let parameters = alias
                .generics
                .type_params()
                .map(|param| param.ident.to_string());
            if alias.generics.type_params().count() != arguments.len() {
                return Some(Shape::Unknown);
            }
            let alias_arguments = parameters.zip(arguments.iter().cloned()).collect();
            return Some(self.shape_within(&alias.ty, &alias_arguments, depth + 1));
        }
        let original = self.aliases.original(name)?;
        if depth >= MAX_ALIAS_DEPTH {
            return Some(Shape::Unknown);
        }
        let shape = self.expand_alias(original, arguments, depth + 1);
        shape.or_else(|| Some(self.named_shape(original, arguments.to_vec())))
    }

    /// Returns the shapes of the type arguments, or `None` if an argument is neither a type nor a
    /// lifetime.
    fn argument_shapes(
        &self,
        arguments: &PathArguments,
        alias_arguments: &BTreeMap<String, Shape>,
        depth: usize,
    ) -> Option<Vec<Shape>> {
        match arguments {
            PathArguments::None => Some(Vec::new()),
            PathArguments::Parenthesized(_) => None,
            PathArguments::AngleBracketed(arguments) => {
                let mut shapes = Vec::new();
                for argument in &arguments.args {
                    match argument {
                        GenericArgument::Lifetime(_) => {}
                        GenericArgument::Type(ty) => {
                            shapes.push(self.shape_within(ty, alias_arguments, depth));
                        }
                        _ => return None,
                    }
                }
                Some(shapes)
            }
        }
    }
}

/// Whether the two types certainly differ. Doubtful cases are left to the conformance probes.
pub(super) fn differ(contract: &Shape, submitted: &Shape) -> bool {
    use Shape::{
        Array, Dyn, Known, Opaque, Parameter, Reference, Slice, Tuple, Uncertain, Unknown,
    };
    let any_differs = |x: &[Shape], y: &[Shape]| x.iter().zip(y).any(|(x, y)| differ(x, y));
    match (contract, submitted) {
        (Unknown, _) | (_, Unknown) => false,
        (Opaque, Opaque) | (Parameter, Parameter) | (Dyn, Dyn) => false,
        (Known(a, x) | Uncertain(a, x), Known(b, y) | Uncertain(b, y)) if a == b => {
            x.len() == y.len() && any_differs(x, y)
        }
        (Uncertain(..), _) | (_, Uncertain(..)) => false,
        (Reference { mutable: a, to: x }, Reference { mutable: b, to: y }) => {
            a != b || differ(x, y)
        }
        (Tuple(x), Tuple(y)) => x.len() != y.len() || any_differs(x, y),
        (Slice(x), Slice(y)) | (Array(x), Array(y)) => differ(x, y),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_alias_that_doubles_its_argument_stays_within_the_budget() {
        let mut aliases = Aliases::default();
        aliases.add(&syn::parse_str("type Pair<T> = (T, T);").unwrap());
        let no_names = BTreeSet::new();
        let scope = Scope {
            aliases: &aliases,
            contract_names: &no_names,
            reported: &no_names,
            self_ty: None,
            parameters: BTreeSet::new(),
            parts_left: Cell::default(),
        };
        let parts_at = |depth| {
            let nested = format!("{}u8{}", "Pair<".repeat(depth), ">".repeat(depth));
            scope.shape(&syn::parse_str(&nested).unwrap()).count_parts()
        };

        assert_eq!(parts_at(2), 7);
        let parts = parts_at(14);
        assert!(
            parts <= MAX_PARTS,
            "expected at most {MAX_PARTS} parts, but got {parts}"
        );
    }
}
