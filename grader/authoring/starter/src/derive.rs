//! Derives an exercise's starter code from its reference solution.
//!
//! The [`starter`] has the public API and any code that the author marked as given, with `todo!()`
//! in place of the solution. The [`default_stub`] returns values such as `0` and `None` instead,
//! which exposes tests that pass without a solution. Both are made by editing the reference's text,
//! so the remaining code keeps its comments and layout.
//!
//! Authors control the result with these comments:
//!
//! - `// given` above an item or a field keeps it unchanged, including its body or fields.
//! - `// solution` and `// end solution` enclose lines that are removed.
//! - `// starter: text` becomes `text`. If this puts code into a function, its body is kept apart
//!   from the solution regions, and gets no `todo!()`.

use std::collections::BTreeMap;

use source::lexed::Lexed;
use source::{Files, SourceTree, apply};

mod bodies;
mod comments;
mod cut;
mod dangling;
mod empty;
mod error;
mod fields;
mod imports;
mod kept;
mod marker;
mod marks;
mod owner;
mod parameters;
mod prototype;
mod reach;
mod regions;
mod retention;
mod skeleton;
mod tidy;
mod type_index;
mod unread;

use bodies::Filling;

pub use error::DeriveError;
pub use kept::{Kept, PublicTests};
pub(crate) use marker::Marker;
pub(crate) use marker::example_for_students;
pub use marker::is_marker;
pub use prototype::contract_text;
pub(crate) use skeleton::skeleton;

/// The lints that a starter may trigger, because unwritten functions do not use their parameters.
/// It must be free of all other warnings.
pub const UNKEPT_LINTS: [&str; 1] = ["unused_variables"];

/// Derives the starter code. Function bodies become `todo!()`, and private items and fields are
/// removed unless the contract names them.
///
/// Returns every problem found, such as unbalanced markers, a function that cannot compile with
/// `todo!()`, or remaining code that refers to a removed item.
pub fn starter(
    reference: &SourceTree,
    kept: &Kept,
    public: PublicTests,
) -> Result<Files, Vec<DeriveError>> {
    derive(reference, kept, public, Filling::Todo)
}

/// Like [`starter`], but each function returns an empty value such as `0` or `None`. It falls back
/// to `todo!()` if no such value can be written for the return type.
pub fn default_stub(
    reference: &SourceTree,
    kept: &Kept,
    public: PublicTests,
) -> Result<Files, Vec<DeriveError>> {
    derive(reference, kept, public, Filling::Empty)
}

/// Combines the [`starter`] and the [`default_stub`] in one crate, to save a compilation. It
/// behaves as the starter if the `u32` expression `selector` is 0, and as the stub otherwise. A
/// `const fn`, or a function that returns `impl Trait`, always gets the stub's body.
pub fn starter_and_stub(
    reference: &SourceTree,
    kept: &Kept,
    selector: &str,
) -> Result<Files, Vec<DeriveError>> {
    let filling = Filling::Either(selector);
    derive(reference, kept, PublicTests::Removed, filling)
}

fn derive(
    reference: &SourceTree,
    kept: &Kept,
    public: PublicTests,
    filling: Filling<'_>,
) -> Result<Files, Vec<DeriveError>> {
    // Apply the author's markers, and then decide which of the remaining items to keep.
    let stripped = regions::strip(reference)?;
    let lexed: BTreeMap<&str, Lexed<'_>> = stripped
        .tree
        .files()
        .map(|file| (file.path.as_str(), Lexed::new(&file.text)))
        .collect();
    let plan = retention::decide(&stripped.tree, &lexed, kept, public);
    let type_index = type_index::TypeIndex::new(&stripped.tree);

    // Edit each file that is kept, and clean up the imports and whitespace that this leaves behind.
    let mut errors = Vec::new();
    let mut files = Files::new();
    for file in stripped
        .tree
        .files()
        .filter(|file| plan.keeps_file(&file.path))
    {
        let lexed = &lexed[file.path.as_str()];
        let starter_ranges = stripped.starter_ranges(&file.path);
        let cut = cut::cut(file, lexed, &starter_ranges, &plan, &type_index, filling);
        let dangling = dangling::check(file, lexed, &cut.edits, &plan);
        for problem in cut.problems.into_iter().chain(dangling) {
            errors.push(DeriveError {
                path: file.path.clone(),
                line: stripped.line_in_reference(reference, &file.path, problem.offset),
                message: problem.message,
                remedy: problem.remedy.to_owned(),
            });
        }

        let original = reference
            .file(&file.path)
            .map_or("", |file| file.text.as_str());
        let text = apply(&file.text, cut.edits);
        let text = imports::prune(&text, original, cut.keeps_bodies, &plan);
        files.insert(file.path.clone(), tidy::tidy(&text));
    }

    if errors.is_empty() {
        return Ok(unread::allow_unread_fields(files));
    }
    errors.sort_by(|a, b| (&a.path, a.line).cmp(&(&b.path, b.line)));
    errors.dedup();
    Err(errors)
}

#[cfg(test)]
mod tests;
