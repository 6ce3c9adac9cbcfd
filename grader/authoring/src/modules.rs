//! Circles between the modules of a crate.
//!
//! A module depends on another if it names it, or anything in it: in a `use`, or in a path that
//! stands anywhere else. The line is drawn between siblings: of the modules that stand side by side
//! under one parent, none may depend on itself by way of the others, where each stands for all that
//! is below it. A module and those below it may know each other, since Rust's module tree needs
//! both: the parent declares its children and offers what is in them, and they use what the parent
//! itself defines. What a parent only passes on is no part of it: a child that takes a sibling's
//! item by way of `super` depends on the sibling.
//!
//! Calls of methods name no module, and so are not seen.

mod cycle;
mod edges;
mod map;

pub use cycle::Circle;

use map::Map;
use rules::source::SourceTree;

/// The circles between the modules of `tree`, whose own tests are taken out already. `root` is the
/// file that the crate starts from. No two circles share a dependency.
#[must_use]
pub fn circles(tree: &SourceTree, root: &str) -> Vec<Circle> {
    let map = Map::of(tree, root);
    cycle::find(&edges::of(&map))
}

/// For each of the modules right below the crate's root those that it depends on, itself left out.
#[must_use]
pub fn dependencies(tree: &SourceTree, root: &str) -> Vec<(String, String)> {
    let map = Map::of(tree, root);
    let edges = edges::of(&map);
    let at_the_root = edges.iter().filter(|edge| edge.parent.is_empty());
    at_the_root
        .map(|edge| (edge.from.clone(), edge.to.clone()))
        .collect()
}

#[cfg(test)]
mod tests;
