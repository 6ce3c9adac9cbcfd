//! An index of a crate's items, which matches a mutant's items with those of the reference.

use std::fmt;
use std::ops::Range;

/// Identifies an item across two versions of a crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) module: Vec<String>,
    pub(super) scope: Scope,
    pub(super) kind: Kind,
    pub(super) name: String,
}

/// The `impl` block or trait that contains an item, if any.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Scope {
    Free,
    Impl {
        of_trait: Option<String>,
        of: String,
    },
    Trait(String),
}

/// The name space of an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Value,
    Type,
    Macro,
}

/// One item with a name.
#[derive(Debug, Clone)]
pub(super) struct Slot {
    pub(super) key: Key,
    pub(super) file: String,
    /// The item's bytes, including its attributes and documentation.
    pub(super) whole: Range<usize>,
    pub(super) function: Option<Function>,
    /// Whether the item can be copied into several function bodies without changing its meaning.
    /// That is not true of a new type or a static.
    pub(super) can_be_copied: bool,
}

/// The position of a function's body, and whether it can be folded.
#[derive(Debug, Clone)]
pub(super) struct Function {
    pub(super) body: Range<usize>,
    /// Why its body cannot be chosen at run time.
    pub(super) obstacle: Option<&'static str>,
}

/// A module, and the file that it is in.
#[derive(Debug, Clone)]
pub(super) struct Module {
    pub(super) path: Vec<String>,
    pub(super) file: String,
}

/// A `use` declaration, leaf by leaf.
#[derive(Debug, Clone)]
pub(super) struct Import {
    pub(super) module: Vec<String>,
    pub(super) whole: Range<usize>,
    /// The path of each leaf and the name that it gets.
    pub(super) leaves: Vec<(String, String)>,
}

/// All items, modules and imports of a crate.
#[derive(Debug, Clone, Default)]
pub(super) struct Outline {
    pub(super) slots: Vec<Slot>,
    pub(super) modules: Vec<Module>,
    pub(super) imports: Vec<Import>,
}

impl Key {
    /// Returns `name` or `Type::name`, without modules, traits or generic parameters.
    pub(super) fn short_name(&self) -> String {
        match &self.scope {
            Scope::Free => self.name.clone(),
            Scope::Impl { of: owner, .. } | Scope::Trait(owner) => {
                let owner = owner.split('<').next().unwrap_or_default();
                format!("{}::{}", owner.trim(), self.name)
            }
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for module in &self.module {
            write!(f, "{module}::")?;
        }
        match &self.scope {
            Scope::Free => f.write_str(&self.name),
            Scope::Impl { of_trait: None, of } => write!(f, "{of}::{}", self.name),
            Scope::Impl {
                of_trait: Some(of_trait),
                of,
            } => {
                write!(f, "<{of} as {of_trait}>::{}", self.name)
            }
            Scope::Trait(name) => write!(f, "{name}::{}", self.name),
        }
    }
}
