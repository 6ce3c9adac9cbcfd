//! Combines many mutants into one crate, so that they need only a single build.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::Range;

use source::{Edit, Files, SourceTree, apply};

use super::changes::{Body, Fit};

/// Combines the reference with every mutant in `fits`. Each mutated body becomes a `match` on
/// `selector`, a `u32` expression that gives the mutant's number. Any other value, such as 0,
/// selects the reference.
///
/// Each arm is a complete body, so its tail expression, temporaries, `return` and `?` all behave as
/// they did before.
///
/// Panics if a fit is not [body-only](Fit::is_body_only) or was made from another tree.
pub fn fold(tree: &SourceTree, fits: &[(u32, &Fit)], selector: &str) -> Files {
    let mut arms: BTreeMap<(&str, usize), Function<'_>> = BTreeMap::new();
    for (number, fit) in fits {
        let bodies = fit.bodies.as_ref().unwrap_or_else(|obstacle| {
            panic!("mutant {} cannot be folded: {obstacle}", fit.name);
        });
        for Body { path, range, text } in bodies {
            arms.entry((path, range.start))
                .or_insert_with(|| Function {
                    range: range.clone(),
                    arms: Vec::new(),
                })
                .arms
                .push((*number, text));
        }
    }
    let mut files = tree.texts();
    for (path, text) in &mut files {
        let edits = arms
            .iter()
            .filter(|((of, _), _)| of == path)
            .flat_map(|(_, function)| function.edits(selector))
            .collect();
        *text = apply(text, edits);
    }
    files
}

/// Returns the number of the mutant whose body contains `line` of a file that [`fold`] wrote, or
/// `None` if the line belongs to the reference. This attributes compiler errors to mutants.
pub fn number_at_line(folded: &str, line: usize) -> Option<u32> {
    // The arms that `fold` writes start in the first column, unlike those of formatted code. The
    // last one up to `line` contains that line.
    let lines = folded.lines().take(line);
    let patterns = lines.filter_map(|line| line.split(" => ").next());
    let arms = patterns.filter(|pattern| *pattern == "_" || pattern.parse::<u32>().is_ok());
    arms.last()?.parse().ok()
}

/// The position of a function's body in the reference, and each mutant's replacement for it.
struct Function<'a> {
    range: Range<usize>,
    arms: Vec<(u32, &'a str)>,
}

impl Function<'_> {
    /// The reference's own body stays where it is, as the last arm.
    fn edits(&self, selector: &str) -> [Edit; 2] {
        let mut head = format!("{{ match {selector} {{\n");
        for (number, body) in &self.arms {
            // Writing to a string cannot fail.
            let _ = writeln!(head, "{number} => {body}");
        }
        head.push_str("_ => ");
        [
            Edit::insert(self.range.start, head),
            Edit::insert(self.range.end, " } }"),
        ]
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use source::SourceTree;
    use test_support::files::Folder;
    use test_support::fixtures::{library, run};

    use super::{fold, number_at_line};
    use crate::mutant::Fit;
    use crate::mutant::fit::fit_to;

    fn fitted(mutated: &str, tree: &SourceTree) -> Fit {
        fit_to(tree, &library(mutated).texts())
    }

    #[test]
    fn every_mutant_of_a_function_becomes_an_arm_and_the_reference_the_last() {
        let tree = library("/// Doc.\npub fn f() -> u64 {\n    // why\n    1\n}\n");
        let two = fitted("/// Doc.\npub fn f() -> u64 {\n    2\n}\n", &tree);
        let three = fitted("/// Doc.\npub fn f() -> u64 {\n    3\n}\n", &tree);
        let folded = fold(&tree, &[(2, &two), (3, &three)], "crate::m()");
        assert_eq!(
            folded["src/lib.rs"],
            "/// Doc.\npub fn f() -> u64 { match crate::m() {\n2 => {\n    2\n}\n\
             3 => {\n    3\n}\n_ => {\n    // why\n    1\n} } }\n"
        );

        let owners = [2, 4, 7, 11].map(|line| number_at_line(&folded["src/lib.rs"], line));
        assert_eq!(owners, [None, Some(2), Some(3), None]);
    }

    #[test]
    #[should_panic(expected = "a-b cannot be folded: `f` is a const fn")]
    fn a_const_fn_is_not_folded() {
        let tree = library("pub const fn f() -> u64 {\n    1\n}\n");
        let fit = fitted("pub const fn f() -> u64 {\n    2\n}\n", &tree);
        let _ = fold(&tree, &[(1, &fit)], "0");
    }

    /// Bodies that are hard to fold, because they rely on coercion to the return type, return
    /// early, diverge, contain items, or borrow temporaries in their tail expression.
    const HARD: &str = r#"
use std::cell::RefCell;
use std::error::Error;
use std::future::Future;
use std::pin::Pin;

pub fn boxed(text: &str) -> Result<u64, Box<dyn Error>> {
    Ok(text.parse::<u64>()?)
}

pub fn tail(cell: RefCell<Vec<u64>>) -> usize {
    cell.borrow().len()
}

pub fn never() -> ! {
    panic!("reference")
}

pub fn closure(by: u64) -> Box<dyn Fn(u64) -> u64> {
    Box::new(move |x| x + by)
}

pub async fn later(text: String) -> Option<usize> {
    let length = text.len();
    Some(length)
}

pub fn pinned<'a>(text: &'a str) -> Pin<Box<dyn Future<Output = usize> + Send + 'a>> {
    Box::pin(async move { text.len() })
}

pub fn slice(v: &Vec<u8>) -> &[u8] {
    fn whole(v: &[u8]) -> &[u8] {
        v
    }
    whole(v)
}

pub struct S(pub u64);

impl S {
    pub fn take(mut self, by: u64) -> Self {
        self.0 += by;
        self
    }
}

impl Iterator for S {
    type Item = u64;

    fn next(&mut self) -> Option<Self::Item> {
        self.0 = self.0.checked_sub(1)?;
        Some(self.0)
    }
}
"#;

    const MUTATED: &str = r#"
use std::cell::RefCell;
use std::error::Error;
use std::future::Future;
use std::pin::Pin;

pub fn boxed(text: &str) -> Result<u64, Box<dyn Error>> {
    if text.is_empty() {
        return Err("empty".into());
    }
    Err(help(text))?
}

fn help(text: &str) -> String {
    text.to_owned()
}

pub fn tail(cell: RefCell<Vec<u64>>) -> usize {
    cell.borrow().len() + 1
}

pub fn never() -> ! {
    loop {}
}

pub fn closure(by: u64) -> Box<dyn Fn(u64) -> u64> {
    Box::new(move |x| x - by)
}

pub async fn later(text: String) -> Option<usize> {
    std::future::ready(()).await;
    None
}

pub fn pinned<'a>(text: &'a str) -> Pin<Box<dyn Future<Output = usize> + Send + 'a>> {
    Box::pin(async move { text.len() + 1 })
}

pub fn slice(v: &Vec<u8>) -> &[u8] {
    fn whole(v: &[u8]) -> &[u8] {
        &v[1..]
    }
    whole(v)
}

pub struct S(pub u64);

impl S {
    pub fn take(mut self, by: u64) -> Self {
        self.0 = by;
        self
    }
}

impl Iterator for S {
    type Item = u64;

    fn next(&mut self) -> Option<Self::Item> {
        Some(self.0)
    }
}
"#;

    #[test]
    fn hard_bodies_still_compile_and_the_arm_is_chosen_at_run_time() {
        let tree = library(HARD);
        let fit = fitted(MUTATED, &tree);
        assert_eq!(fit.obstacle(), None);
        let folded = fold(&tree, &[(7, &fit)], "crate::selector()");
        let main = "\
            fn selector() -> u32 { std::env::args().count() as u32 * 7 - 7 }\n\
            fn main() { print!(\"{} {}\", S(1).take(5).0, boxed(\"4\").is_ok()); }\n";
        let source = format!("#![allow(warnings)]\n{}{main}", folded["src/lib.rs"]);
        let folder = Folder::with(&[("main.rs", &source)]);
        run(Command::new("rustc")
            .args(["--edition=2024", "main.rs"])
            .current_dir(folder.path()));
        let binary = folder.join("main");
        assert_eq!(run(&mut Command::new(&binary)), "6 true");
        assert_eq!(run(Command::new(&binary).arg("mutant")), "5 false");
    }
}
