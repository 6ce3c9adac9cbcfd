//! Writes an empty value of a type, such as `0`, `None` or `Ok(())`, using only its syntax.

use std::collections::BTreeSet;

use super::owner::Owner;
use super::type_index::{Shape, TypeIndex};

/// Writes empty values for the types in one function's signature.
pub(super) struct EmptyValues<'a> {
    type_index: &'a TypeIndex,
    owner: &'a Owner,
    signature: &'a syn::Signature,
    /// The function's type parameters, which shadow the crate's types.
    parameters: BTreeSet<String>,
}

/// The maximum nesting of struct literals and type aliases, which ends the recursion for a type
/// that refers to itself.
const MAX_DEPTH: usize = 4;

impl<'a> EmptyValues<'a> {
    pub(super) fn new(
        type_index: &'a TypeIndex,
        owner: &'a Owner,
        signature: &'a syn::Signature,
    ) -> Self {
        let parameters = signature
            .generics
            .type_params()
            .map(|parameter| parameter.ident.to_string())
            .collect();
        Self {
            type_index,
            owner,
            signature,
            parameters,
        }
    }

    /// Returns an expression for the function's result. For a builder method, this may be `self`.
    pub(super) fn returned(&self, ty: &syn::Type) -> Option<String> {
        let receiver = self.signature.receiver().map(|receiver| &receiver.kind);
        match (ty, receiver) {
            (syn::Type::Reference(ty), Some(syn::ReceiverKind::Reference(_, _, mutable)))
                if self.is_self(&ty.elem) =>
            {
                (ty.mutability.is_none() || mutable.is_some()).then(|| "self".to_owned())
            }
            (ty, Some(syn::ReceiverKind::Value)) if self.is_self(ty) => {
                self.value(ty).or_else(|| Some("self".to_owned()))
            }
            _ => self.value(ty),
        }
    }

    /// Returns an expression for an empty value of the type, if one can be written.
    pub(super) fn value(&self, ty: &syn::Type) -> Option<String> {
        self.value_at_depth(ty, 0)
    }

    fn value_at_depth(&self, ty: &syn::Type, depth: usize) -> Option<String> {
        if depth > MAX_DEPTH {
            return None;
        }
        match ty {
            syn::Type::Paren(inner) => self.value_at_depth(&inner.elem, depth),
            syn::Type::Group(inner) => self.value_at_depth(&inner.elem, depth),
            syn::Type::Tuple(tuple) => {
                let values: Option<Vec<String>> = tuple
                    .elems
                    .iter()
                    .map(|ty| self.value_at_depth(ty, depth))
                    .collect();
                let values = values?;
                Some(match &values[..] {
                    [one] => format!("({one},)"),
                    all => format!("({})", all.join(", ")),
                })
            }
            syn::Type::Array(array) if !self.is_const() => {
                let value = self.value_at_depth(&array.elem, depth)?;
                Some(format!("std::array::from_fn(|_| {value})"))
            }
            syn::Type::Reference(reference) if reference.mutability.is_none() => {
                match &*reference.elem {
                    syn::Type::Path(path) if path.path.is_ident("str") => Some("\"\"".to_owned()),
                    syn::Type::Slice(_) => Some("&[]".to_owned()),
                    _ => None,
                }
            }
            syn::Type::Path(path) if path.qself.is_none() => self.path_value(&path.path, depth),
            _ => None,
        }
    }

    fn path_value(&self, path: &syn::Path, depth: usize) -> Option<String> {
        let last = path.segments.last()?;
        let name = last.ident.to_string();
        if path.is_ident("Self") {
            return self.self_value(depth);
        }
        if path.segments.len() == 2 && path.segments[0].ident == "Self" {
            return self.value_at_depth(self.owner.types.get(&name)?, depth + 1);
        }
        if self.parameters.contains(&name) && path.segments.len() == 1 {
            return None;
        }
        // The crate's own types shadow standard types of the same name.
        if self.type_index.types.contains_key(&name) && !is_foreign(path) {
            return self.local_type_value(path, depth);
        }

        // What remains are the standard library's types.
        if let Some(value) = primitive(&name) {
            return Some(value.to_owned());
        }
        if self.is_const() {
            return const_value(&name).map(str::to_owned);
        }
        let first_argument = || {
            type_arguments(last)
                .first()
                .and_then(|ty| self.value_at_depth(ty, depth))
        };
        let value = match name.as_str() {
            "String" | "Vec" | "HashMap" | "HashSet" | "BTreeMap" | "BTreeSet" | "VecDeque"
            | "BinaryHeap" | "PathBuf" | "OsString" | "PhantomData" | "Duration" => {
                "Default::default()".to_owned()
            }
            "Option" => "None".to_owned(),
            "Ordering" if type_arguments(last).is_empty() => "std::cmp::Ordering::Equal".to_owned(),
            // Without arguments, this is `fmt::Result`.
            "Result" if type_arguments(last).is_empty() => "Ok(())".to_owned(),
            "Result" => format!("Ok({})", first_argument()?),
            "Box" | "Pin" if self.future_output(last).is_some() => {
                format!("Box::pin(async {{ {} }})", self.future_output(last)?)
            }
            "Box" | "Arc" | "Rc" | "Mutex" | "RwLock" | "Cell" | "RefCell" if depth == 0 => {
                format!("{}::new({})", without_generics(path), first_argument()?)
            }
            _ => return None,
        };
        Some(value)
    }

    /// Returns an empty `T` for a `Box<dyn Future<Output = T>>`, which may be pinned.
    fn future_output(&self, segment: &syn::PathSegment) -> Option<String> {
        match type_arguments(segment).first()? {
            syn::Type::Path(path) => self.future_output(path.path.segments.last()?),
            syn::Type::TraitObject(object) => object.bounds.iter().find_map(|bound| {
                let syn::TypeParamBound::Trait(bound) = bound else {
                    return None;
                };
                let last = bound
                    .path
                    .segments
                    .last()
                    .filter(|last| last.ident == "Future")?;
                let output = self.value(associated_type(last, "Output")?);
                Some(output.unwrap_or_else(|| "todo!()".to_owned()))
            }),
            _ => None,
        }
    }

    fn self_value(&self, depth: usize) -> Option<String> {
        let syn::Type::Path(path) = self.owner.self_type.as_ref()? else {
            return None;
        };
        let name = path.path.segments.last()?.ident.to_string();
        let entry = self.type_index.types.get(&name)?;
        if entry.has_default && !self.is_const() && !self.is_default_impl() {
            return Some("Default::default()".to_owned());
        }
        self.literal("Self", &entry.shape, &entry.module, depth)
    }

    /// Returns an empty value of a type that this crate defines.
    fn local_type_value(&self, path: &syn::Path, depth: usize) -> Option<String> {
        let last = path.segments.last()?;
        let entry = self.type_index.types.get(&last.ident.to_string())?;
        if let Shape::Alias(alias) = &entry.shape {
            let (generics, ty) = &**alias;
            // Handle the common alias `type Result<T> = std::result::Result<T, Error>`.
            let arguments = type_arguments(last);
            if let (Some(parameter), [argument], syn::Type::Path(ty)) =
                (generics.type_params().next(), &arguments[..], ty)
                && ty.path.segments.last().is_some_and(|ty| {
                    ty.ident == "Result"
                        && type_arguments(ty)
                            .first()
                            .is_some_and(|ty| is_named(ty, &parameter.ident))
                })
            {
                return Some(format!("Ok({})", self.value_at_depth(argument, depth + 1)?));
            }
            if !generics.params.is_empty() {
                return None;
            }
            return self.value_at_depth(ty, depth + 1);
        }

        let is_own = self
            .owner
            .self_type
            .as_ref()
            .is_some_and(|own| is_named(own, &last.ident));
        if entry.has_default && !self.is_const() && !(is_own && self.is_default_impl()) {
            return Some("Default::default()".to_owned());
        }
        // A type in the signature is in scope, but the type of a field may need its full path.
        let name = if depth == 0 {
            without_generics(path)
        } else {
            let modules: String = entry
                .module
                .iter()
                .map(|part| format!("{part}::"))
                .collect();
            format!("crate::{modules}{}", last.ident)
        };
        self.literal(&name, &entry.shape, &entry.module, depth)
    }

    /// Writes a struct literal if all fields are visible, or an enum's first variant without
    /// fields.
    fn literal(
        &self,
        name: &str,
        shape: &Shape,
        module: &[String],
        depth: usize,
    ) -> Option<String> {
        let fields = match shape {
            Shape::Enum(variant) => return Some(format!("{name}::{}", variant.as_ref()?)),
            Shape::Alias(..) => return None,
            Shape::Struct(fields) => fields,
        };
        let are_all_public = fields
            .iter()
            .all(|field| matches!(field.vis, syn::Visibility::Public(_)));
        if !are_all_public && module != self.owner.module {
            return None;
        }

        let values: Option<Vec<String>> = fields
            .iter()
            .map(|field| {
                let value = self.value_at_depth(&field.ty, depth + 1)?;
                Some(match &field.ident {
                    Some(field) => format!("{field}: {value}"),
                    None => value,
                })
            })
            .collect();
        let values = values?.join(", ");
        Some(match fields {
            syn::Fields::Named(_) => format!("{name} {{ {values} }}"),
            syn::Fields::Unnamed(_) => format!("{name}({values})"),
            syn::Fields::Unit => name.to_owned(),
        })
    }

    fn is_const(&self) -> bool {
        self.signature.constness.is_some()
    }

    /// Whether this function is `Default::default` itself, which must not call itself.
    fn is_default_impl(&self) -> bool {
        self.owner.trait_name.as_deref() == Some("Default")
    }

    fn is_self(&self, ty: &syn::Type) -> bool {
        match (ty, &self.owner.self_type) {
            (syn::Type::Path(path), _) if path.path.is_ident("Self") => true,
            (ty, Some(own)) => ty == own,
            _ => false,
        }
    }
}

fn primitive(name: &str) -> Option<&'static str> {
    Some(match name {
        "bool" => "false",
        "u8" | "u16" | "u32" | "u64" | "u128" | "usize" => "0",
        "i8" | "i16" | "i32" | "i64" | "i128" | "isize" => "0",
        "f32" | "f64" => "0.0",
        "char" => "'\\0'",
        _ => return None,
    })
}

/// Returns an empty value of a standard type for a `const fn`, which cannot call `Default`.
fn const_value(name: &str) -> Option<&'static str> {
    Some(match name {
        "String" => "String::new()",
        "Vec" => "Vec::new()",
        "BTreeMap" => "std::collections::BTreeMap::new()",
        "BTreeSet" => "std::collections::BTreeSet::new()",
        "VecDeque" => "std::collections::VecDeque::new()",
        "Duration" => "std::time::Duration::ZERO",
        "PhantomData" => "std::marker::PhantomData",
        "Option" => "None",
        _ => return None,
    })
}

/// Formats a path without its generic arguments.
fn without_generics(path: &syn::Path) -> String {
    let names: Vec<String> = path
        .segments
        .iter()
        .map(|segment| segment.ident.to_string())
        .collect();
    names.join("::")
}

fn is_foreign(path: &syn::Path) -> bool {
    path.segments.len() > 1
        && path.segments.first().is_some_and(|first| {
            ["std", "core", "alloc", "fmt", "io", "cmp"]
                .iter()
                .any(|foreign| first.ident == foreign)
        })
}

fn is_named(ty: &syn::Type, name: &syn::Ident) -> bool {
    matches!(ty, syn::Type::Path(path)
        if path.path.segments.last().is_some_and(|last| last.ident == *name))
}

fn type_arguments(segment: &syn::PathSegment) -> Vec<&syn::Type> {
    let syn::PathArguments::AngleBracketed(arguments) = &segment.arguments else {
        return Vec::new();
    };
    let types = arguments.args.iter().filter_map(|argument| match argument {
        syn::GenericArgument::Type(ty) => Some(ty),
        _ => None,
    });
    types.collect()
}

/// Returns the `Type` in `Trait<name = Type>`.
pub(super) fn associated_type<'a>(
    segment: &'a syn::PathSegment,
    name: &str,
) -> Option<&'a syn::Type> {
    let syn::PathArguments::AngleBracketed(arguments) = &segment.arguments else {
        return None;
    };
    arguments.args.iter().find_map(|argument| match argument {
        syn::GenericArgument::AssocType(ty) if ty.ident == name => Some(&ty.ty),
        _ => None,
    })
}
