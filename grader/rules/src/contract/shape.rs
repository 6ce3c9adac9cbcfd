//! Types reduced to what can be compared by syntax alone.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use syn::{GenericArgument, PathArguments, Type};

use super::aliases::Aliases;

/// How deep aliases are followed.
const DEPTH_MAX: usize = 8;

/// The most parts that a type is taken apart into. With aliases of aliases a few lines can spell a
/// type of millions; what is left of it is for the compiler to say.
pub(super) const MOST_PARTS: usize = 2_000;

/// Types that are what they are called, wherever they are imported from.
const KNOWN: [&str; 45] = [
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
    "bool",
    "char",
    "f32",
    "f64",
    "i8",
    "i16",
    "i32",
    "i64",
    "i128",
    "isize",
    "str",
    "u8",
    "u16",
    "u32",
    "u64",
    "u128",
    "usize",
    "AtomicBool",
    "AtomicU64",
    "AtomicUsize",
    "PhantomData",
];

/// A type without lifetimes, aliases and paths.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Shape {
    /// A named type; `sure` if no other type goes by that name.
    Named {
        name: String,
        sure: bool,
        arguments: Vec<Shape>,
    },
    /// A type parameter. Their names are free, so only the compiler can tell two apart.
    Parameter,
    Reference {
        mutable: bool,
        to: Box<Shape>,
    },
    Tuple(Vec<Shape>),
    Slice(Box<Shape>),
    Array(Box<Shape>),
    Dyn,
    /// `impl Trait`
    Opaque,
    /// Something that syntax does not tell.
    Unknown,
}

/// What the names in a type mean.
#[derive(Debug, Clone)]
pub(super) struct Scope<'a> {
    pub(super) aliases: &'a Aliases,
    /// The contract's own names.
    pub(super) own: &'a BTreeSet<String>,
    /// Names that are taken at their word: what is wrong with them has been said already.
    pub(super) settled: &'a BTreeSet<String>,
    pub(super) self_ty: Option<Shape>,
    pub(super) parameters: BTreeSet<String>,
    /// How many more parts the type at hand may have.
    pub(super) parts_left: Cell<usize>,
}

impl Scope<'_> {
    /// The shape of `ty`.
    pub(super) fn shape(&self, ty: &Type) -> Shape {
        self.parts_left.set(MOST_PARTS);
        self.shape_within(ty, &BTreeMap::new(), 0)
    }

    fn shape_within(&self, ty: &Type, given: &BTreeMap<String, Shape>, depth: usize) -> Shape {
        let Some(left) = self.parts_left.get().checked_sub(1) else {
            return Shape::Unknown;
        };
        self.parts_left.set(left);
        let inner = |ty: &Type| self.shape_within(ty, given, depth);
        match ty {
            _ if depth > DEPTH_MAX => Shape::Unknown,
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
            Type::Path(path) if path.qself.is_none() => self.path(&path.path, given, depth),
            _ => Shape::Unknown,
        }
    }

    fn path(&self, path: &syn::Path, given: &BTreeMap<String, Shape>, depth: usize) -> Shape {
        let Some(last) = path.segments.last() else {
            return Shape::Unknown;
        };
        let name = last.ident.to_string();
        let alone = path.segments.len() == 1;
        if alone && last.arguments.is_none() {
            if let Some(shape) = given.get(&name) {
                return shape.clone();
            }
            if name == "Self" {
                return self.self_ty.clone().unwrap_or(Shape::Parameter);
            }
            if self.parameters.contains(&name) {
                return Shape::Parameter;
            }
        }
        let first = &path.segments[0].ident;
        if !alone && (first == "Self" || self.parameters.contains(&first.to_string())) {
            return Shape::Unknown;
        }
        let Some(arguments) = self.arguments(&last.arguments, given, depth) else {
            return Shape::Unknown;
        };
        let elsewhere = !alone && !matches!(first.to_string().as_str(), "crate" | "self" | "super");
        if !elsewhere
            && !self.settled.contains(&name)
            && let Some(shape) = self.aliased(&name, &arguments, depth)
        {
            return shape;
        }
        // `io::Result<T>` and an imported `Result<T>` are aliases of a library.
        if name == "Result" && arguments.len() != 2 {
            return Shape::Unknown;
        }
        self.named(&name, arguments)
    }

    fn named(&self, name: &str, arguments: Vec<Shape>) -> Shape {
        Shape::Named {
            name: name.to_owned(),
            sure: KNOWN.contains(&name) || self.own.contains(name),
            arguments,
        }
    }

    /// What an alias or a renaming import stands for.
    fn aliased(&self, name: &str, arguments: &[Shape], depth: usize) -> Option<Shape> {
        // Outside the module that has `type Duration = u64`, the name keeps its usual meaning.
        let is_bound = self.aliases.alias(name).is_some() || self.aliases.original(name).is_some();
        let is_shadowed = is_bound && name != "Result" && KNOWN.contains(&name);
        if is_shadowed || self.aliases.is_ambiguous(name) {
            return Some(Shape::Unknown);
        }
        if let Some(alias) = self.aliases.alias(name) {
            let parameters = alias.generics.type_params().map(|it| it.ident.to_string());
            if alias.generics.type_params().count() != arguments.len() {
                return Some(Shape::Unknown);
            }
            let given = parameters.zip(arguments.iter().cloned()).collect();
            return Some(self.shape_within(&alias.ty, &given, depth + 1));
        }
        let original = self.aliases.original(name)?;
        if depth >= DEPTH_MAX {
            return Some(Shape::Unknown);
        }
        let shape = self.aliased(original, arguments, depth + 1);
        shape.or_else(|| Some(self.named(original, arguments.to_vec())))
    }

    /// The type arguments; `None` if there are others than types and lifetimes.
    fn arguments(
        &self,
        arguments: &PathArguments,
        given: &BTreeMap<String, Shape>,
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
                            shapes.push(self.shape_within(ty, given, depth));
                        }
                        _ => return None,
                    }
                }
                Some(shapes)
            }
        }
    }
}

/// Whether the two types surely differ. What syntax cannot tell is left to the conformance probes.
pub(super) fn differ(contract: &Shape, yours: &Shape) -> bool {
    use Shape::{Array, Dyn, Named, Opaque, Parameter, Reference, Slice, Tuple, Unknown};
    let any_differs = |x: &[Shape], y: &[Shape]| x.iter().zip(y).any(|(x, y)| differ(x, y));
    match (contract, yours) {
        (Unknown, _) | (_, Unknown) => false,
        (Opaque, Opaque) | (Parameter, Parameter) | (Dyn, Dyn) => false,
        (
            Named {
                name: a,
                arguments: x,
                ..
            },
            Named {
                name: b,
                arguments: y,
                ..
            },
        ) if a == b => x.len() == y.len() && any_differs(x, y),
        // A name that is not known may stand for anything.
        (Named { sure: false, .. }, _) | (_, Named { sure: false, .. }) => false,
        (Reference { mutable: a, to: x }, Reference { mutable: b, to: y }) => {
            a != b || differ(x, y)
        }
        (Tuple(x), Tuple(y)) => x.len() != y.len() || any_differs(x, y),
        (Slice(x), Slice(y)) | (Array(x), Array(y)) => differ(x, y),
        _ => true,
    }
}
