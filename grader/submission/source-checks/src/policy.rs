//! Refuses forbidden code in a submission before it is compiled.
//!
//! The sandbox and the proof that a test ran to completion do not depend on this stage. It exists
//! for two reasons. A refusal with a file, a line and a reason helps a student more than a test
//! that is killed. It also stops attributes and macros that would reach outside the submission at
//! compile time.
//!
//! Most rules work on tokens, so that they also cover macro bodies and strings inside attributes.
//! The rules about item names use the syntax tree. No ordinary word is forbidden: a method called
//! `exit`, a field called `process` and a variable called `env` are fine, but a path into
//! `std::env` is not.

use source::SourceTree;

mod attributes;
mod calls;
mod finding;
mod forwarding;
mod imports;
mod keywords;
mod lints;
mod macros;
mod modules;
mod names;
mod paths;
mod permitted;
mod plain_types;
mod reach;
mod rule;
mod shared_memory;
mod signatures;
mod tokens;

use finding::{Doubt, Finding};
use imports::Imports;
use paths::Path;
use plain_types::PlainTypes;
use tokens::TokenList;

pub use lints::neutralise;
pub use permitted::{Rules, may_use};
pub use rule::{ALL as RULES, Rule};

/// The rule that refuses crates that the exercise does not list.
pub const FOREIGN_CRATE: &Rule = rule::FOREIGN_CRATE;

/// A violation of the policy, and its position in the submission.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Refusal {
    /// The file's path inside the crate.
    pub path: String,
    /// The line, counted from 1.
    pub line: usize,
    /// The column, counted from 1.
    pub column: usize,
    /// The rule's id, such as `files`.
    pub rule: &'static str,
    /// The refused code, such as `std::fs::read`.
    pub found: String,
    /// Why the code is refused.
    pub reason: String,
    /// What the student can write instead.
    pub instead: String,
}

impl std::fmt::Display for Refusal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}:{}: ", self.path, self.line, self.column)?;
        write!(f, "`{}` is refused ({}): ", self.found, self.rule)?;
        write!(f, "{}; {}", self.reason, self.instead)
    }
}

/// Lists every violation of `rules` in `tree`, whose own tests must already have been removed. The
/// list is sorted by file and position, with at most one refusal for each position and rule.
pub fn inspect(tree: &SourceTree, rules: &Rules) -> Vec<Refusal> {
    refusals(tree, rules, Blame::Cause)
}

/// Like [`inspect`], but if other code casts doubt on a type, the refusal has the position of the
/// type. This suits a caller that removes the refused code and keeps the rest.
pub fn inspect_for_removal(tree: &SourceTree, rules: &Rules) -> Vec<Refusal> {
    refusals(tree, rules, Blame::Type)
}

/// What a refusal points to if a type is refused only because of other code.
#[derive(Clone, Copy)]
enum Blame {
    Cause,
    Type,
}

fn refusals(tree: &SourceTree, rules: &Rules, blame: Blame) -> Vec<Refusal> {
    let scanned_files: Vec<(TokenList, Vec<Path>)> = tree
        .files()
        .map(|file| {
            let tokens = TokenList::from_text(&file.text);
            let paths = paths::parse_paths(&tokens);
            (tokens, paths)
        })
        .collect();
    let paths = scanned_files.iter().flat_map(|(_, paths)| paths);
    let imported = paths.filter(|path| path.imported);
    // Report a refused import only once, and not again at each use.
    let accepted = imported
        .clone()
        .filter(|path| reach::rule_against(path, rules).is_none());
    let mut imports = Imports::new(accepted);
    imports.add(reach::brought_by_globs(imported, &imports));
    let types = PlainTypes::new(tree, &scanned_files, &imports, rules);
    let trusts_deserialize = types.doubt_about_deserialize().is_none();
    let builders = macros::builders_in(&scanned_files);

    let mut refusals = Vec::new();
    for (file, (tokens, paths)) in tree.files().zip(&scanned_files) {
        let mut findings = reach::inspect(tokens, paths, &imports, rules);
        let exemptions = signatures::exemptions(&file.ast, &types);
        for finding in keywords::inspect(tokens, rules) {
            match exemptions.get(&(finding.place, finding.rule.id)) {
                Some(Some(doubt)) => refusals.push(doubted(&file.path, &finding, doubt, blame)),
                Some(None) => {}
                None => findings.push(finding),
            }
        }
        findings.extend(macros::inspect(tokens, &builders, rules));
        findings.extend(attributes::inspect(
            tokens,
            &imports,
            trusts_deserialize,
            rules,
        ));
        findings.extend(names::inspect(file, tokens, paths, rules));
        findings.extend(modules::inspect(file, tree));
        if rules.shared_nothing {
            findings.extend(shared_memory::inspect(tokens));
        }
        if rules.thread_names {
            findings.retain(|finding| finding.rule != rule::THREAD_NAME);
        }
        refusals.extend(findings.into_iter().map(|finding| Refusal {
            path: file.path.clone(),
            line: finding.place.line,
            column: finding.place.column,
            rule: finding.rule.id,
            found: finding.found,
            reason: finding.rule.reason.to_owned(),
            instead: if finding.rule == FOREIGN_CRATE {
                may_use(&rules.dependencies)
            } else {
                finding.rule.instead.to_owned()
            },
        }));
    }
    refusals.sort();
    refusals.dedup_by(|a, b| {
        (&a.path, a.line, a.column, a.rule) == (&b.path, b.line, b.column, b.rule)
    });
    refusals
}

/// Refuses the `finding` in the file at `path`, and explains the `doubt` that is the reason.
fn doubted(path: &str, finding: &Finding, doubt: &Doubt, blame: Blame) -> Refusal {
    let refused = format!("`{}` at {path}:{}", finding.found, finding.place.line);
    let cause = format!("`{}` at {}:{}", doubt.found, doubt.path, doubt.place.line);
    let (path, place, found, why) = match blame {
        Blame::Cause => (
            &*doubt.path,
            doubt.place,
            &doubt.found,
            doubt.why.to_owned(),
        ),
        Blame::Type => (
            path,
            finding.place,
            &finding.found,
            format!("see {cause}: {}", doubt.why),
        ),
    };
    Refusal {
        path: path.to_owned(),
        line: place.line,
        column: place.column,
        rule: finding.rule.id,
        found: found.clone(),
        reason: format!(
            "{why}, so the grader cannot tell whether {refused} exploits a known bug in the \
             compiler (rust-lang/rust#25860)"
        ),
        instead: format!(
            "change one of the two; in place of {refused}, {}",
            finding.rule.instead
        ),
    }
}

#[cfg(test)]
mod tests;
