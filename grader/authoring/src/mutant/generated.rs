//! Mutants made by rule: one small change each, in every function of the reference.
//!
//! Written mutants are the mistakes that people make. These show what no test looks at.

mod rules;

use std::collections::{BTreeMap, BTreeSet};

use ::rules::source::{Edit, SourceTree, apply};

use super::changes::{Body, Change, Fit};
use super::outline::Kind;
use super::outlined::Outlined;
pub(crate) use rules::RuleSet;
use rules::Site;

/// The function that [`Generation::probed`] calls with the number of each site that a run reaches.
pub(crate) const PROBE: &str = "splitbrain_reached";

/// A mutant made by rule.
#[derive(Debug, Clone)]
pub struct GeneratedMutant {
    /// The function that is changed, such as `RaftCore::on_heartbeat`.
    pub function: String,
    /// The file, from the exercise's folder.
    pub file: String,
    /// The line of the change, counted from 1.
    pub line: usize,
    /// The body of the function in the reference.
    pub body: String,
    /// What is changed, such as "`<` becomes `<=`".
    pub change: String,
    /// The change, ready to be folded.
    pub fit: Fit,
}

/// A mutant that is yet to be compiled and tried.
pub(crate) struct Candidate {
    pub(crate) mutant: GeneratedMutant,
    /// `function: change` on one line. The second change of the same wording ends in ` (2)`.
    pub(crate) name: String,
    pub(crate) site: usize,
}

pub(crate) struct Generation {
    pub(crate) candidates: Vec<Candidate>,
    /// The reference with a call of [`PROBE`] at every site.
    pub(crate) probed: Fit,
    pub(crate) sites: usize,
}

/// Every mutant that the basic rules make of the `reference`, in the order of files and lines. Not all of
/// them compile.
#[must_use]
pub fn generate(reference: &SourceTree) -> Vec<GeneratedMutant> {
    let candidates = generate_by(RuleSet::Basic, reference).candidates;
    candidates.into_iter().map(|it| it.mutant).collect()
}

pub(crate) fn generate_by(set: RuleSet, reference: &SourceTree) -> Generation {
    let outlined = Outlined::of_tree(reference);
    let slots = &outlined.outline.slots;
    let constants: BTreeSet<&str> = slots
        .iter()
        .filter(|slot| slot.key.kind == Kind::Value && slot.function.is_none())
        .map(|slot| slot.key.name.as_str())
        .collect();
    let (mut candidates, mut probed, mut sites) = (Vec::new(), Vec::new(), 0);
    let mut wordings = BTreeMap::new();
    for slot in slots {
        let Some(function) = slot.function.as_ref().filter(|it| it.obstacle.is_none()) else {
            continue;
        };
        let lexed = &outlined.lexed[&*slot.file];
        let body = &lexed.text()[function.body.clone()];
        let edited = |edits| Body {
            path: slot.file.clone(),
            range: function.body.clone(),
            text: apply(body, edits),
        };
        let mut numbers = BTreeMap::new();
        for mutation in rules::mutations(body, set, &constants) {
            let next = sites + numbers.len();
            candidates.push(Candidate {
                site: *numbers.entry(mutation.site).or_insert(next),
                name: unique_name(&format!("{}: {}", slot.key, mutation.words), &mut wordings),
                mutant: GeneratedMutant {
                    function: slot.key.to_string(),
                    file: slot.file.clone(),
                    line: lexed.line(function.body.start + mutation.edit.range.start),
                    body: body.to_owned(),
                    fit: fit_of(&mutation.words, vec![edited(vec![mutation.edit])]),
                    change: mutation.words,
                },
            });
        }
        sites += numbers.len();
        probed.push(edited(numbers.into_iter().flat_map(probe_at).collect()));
    }
    Generation {
        candidates,
        probed: fit_of("probes", probed),
        sites,
    }
}

fn unique_name(wording: &str, counts: &mut BTreeMap<String, usize>) -> String {
    let name = wording.split_whitespace().collect::<Vec<_>>().join(" ");
    let count = counts.entry(name.clone()).or_default();
    *count += 1;
    match count {
        1 => name,
        count => format!("{name} ({count})"),
    }
}

fn probe_at((site, number): (Site, usize)) -> Vec<Edit> {
    let call = format!("crate::{PROBE}({number}); ");
    match site {
        Site::Statement { start } => vec![Edit::insert(start, call)],
        Site::Arm { start, end } => vec![
            Edit::insert(start, format!("{{ {call}")),
            Edit::insert(end, " }"),
        ],
    }
}

fn fit_of(name: &str, bodies: Vec<Body>) -> Fit {
    let change = |body: &Body| Change {
        path: body.path.clone(),
        edit: Edit::replace(body.range.clone(), body.text.clone()),
    };
    Fit {
        name: name.to_owned(),
        changes: bodies.iter().map(change).collect(),
        bodies: Ok(bodies),
    }
}

#[cfg(test)]
mod tests {
    use super::{RuleSet, generate, generate_by};
    use crate::fixtures::library;
    use crate::mutant::splice;

    #[test]
    fn each_rule_makes_its_change_and_names_it() {
        let text = "fn f(a: &[u8]) -> u8 {\n    let mut sum = 0;\n    for b in a {\n        if *b > 1 && sum < 9 {\n            sum += b;\n        }\n    }\n    sum\n}\n";
        let tree = library(text);
        let mutants = generate(&tree);
        let changes: Vec<(usize, &str)> = mutants
            .iter()
            .map(|mutant| (mutant.line, mutant.change.as_str()))
            .collect();
        assert_eq!(
            changes,
            [
                (7, "the loop stops after its first round"),
                (4, "`&&` becomes `||`"),
                (4, "`>` becomes `>=`"),
                (4, "`<` becomes `<=`"),
                (5, "`sum += b;` is left out"),
                (5, "`+=` becomes `-=`"),
                (1, "the function returns a default at once"),
            ]
        );
        let mutated = &splice(&tree, &mutants[2].fit)["src/lib.rs"];
        assert_eq!(*mutated, text.replace("*b > 1", "*b >= 1"));
        assert!(mutants.iter().all(|mutant| mutant.function == "f"));
    }

    #[test]
    fn constants_and_arms_are_changed_and_each_mutant_has_its_own_name_and_a_probe() {
        let text = "const MOST: u8 = 8; fn f(a: u8) { match a { 0 => g(1, 1), b if b > MOST => {} _ => h(true) } }";
        let tree = library(text);
        let made = generate_by(RuleSet::Full, &tree);
        let names: Vec<_> = made
            .candidates
            .iter()
            .map(|it| (it.site, &*it.name))
            .collect();
        let expected = [
            (0, "f: the arm `0` is left out"),
            (0, "f: `1` becomes `2`"),
            (0, "f: `1` becomes `2` (2)"),
            (1, "f: `>` becomes `>=`"),
            (1, "f: `MOST` becomes `MOST / 2`"),
            (2, "f: the arm `b if b > MOST` is left out"),
            (3, "f: the arm `_` does nothing"),
            (3, "f: `true` becomes `false`"),
            (4, "f: the function returns a default at once"),
        ];
        assert_eq!(names, expected);
        let probed = &splice(&tree, &made.probed)["src/lib.rs"];
        assert!(
            probed.contains("_ => { crate::splitbrain_reached(3); h(true) }"),
            "{probed}"
        );
    }
}
