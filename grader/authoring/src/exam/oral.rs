//! Finds the functions of a submission that most likely implement the stories' rules, for an oral
//! exam.
//!
//! A story's mutant shows which functions of the reference implement its rule. The student's
//! functions may have other names, but they use the same fields and variants, so we compare the
//! words in their code. Only functions that decide something are considered, since a getter can
//! share many words with a rule without implementing it.
//!
//! A function counts as deciding something if it has two comparisons. If it changes state, one
//! comparison or branch is enough.

use std::collections::BTreeSet;

use quote::ToTokens;
use rules::source::{Files, SourceFile, SourceTree};
use spacetime::story::Narration;

use super::decisions;
use crate::syntax::functions_of;

const MAX_PLACES: usize = 3;
const LINES_QUOTED: usize = 12;
/// The cosine similarity that a function needs to count as implementing a rule.
const MIN_SIMILARITY: f64 = 0.2;

type Words = BTreeSet<String>;

/// A function to ask about.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Place {
    /// The function's file, such as `src/lib.rs`.
    pub path: String,
    /// The function's name.
    pub function: String,
    /// Some of its lines, with their numbers.
    pub lines: Vec<(usize, String)>,
    /// The story whose rule it seems to implement, or `None` if it was chosen for its many
    /// decisions.
    pub story: Option<Narration>,
}

/// The place of a rule in the reference.
pub(super) struct Landmark {
    story: Narration,
    /// The words in each function that the mutant changes.
    functions: Vec<Words>,
    /// The words in the lines that the mutant removes.
    lines: Words,
}

struct Function {
    place: Place,
    words: Words,
    /// The numbers of the lines in which it decides something.
    decisions: Vec<usize>,
}

impl Landmark {
    pub(super) fn new(story: &Narration, reference: &Files, mutant: &Files) -> Self {
        let mut changed = reference.clone();
        changed.retain(|path, text| mutant.get(path) != Some(text));
        let mut landmark = Self {
            story: story.clone(),
            functions: Vec::new(),
            lines: Words::new(),
        };
        for Function {
            place, words: all, ..
        } in functions(&changed)
        {
            let lines: Vec<_> = place.lines.iter().map(|it| it.1.as_str()).collect();
            let mutated = mutant
                .get(&place.path)
                .map_or(String::new(), |it| it.replace('\r', ""));
            if !mutated.contains(&lines.join("\n")) {
                landmark.functions.push(all);
                landmark.lines.extend(
                    lines
                        .into_iter()
                        .filter(|it| !mutated.contains(it))
                        .flat_map(words),
                );
            }
        }
        landmark
    }
}

fn words(code: &str) -> Words {
    let words = code.split(|it: char| !it.is_alphabetic());
    words
        .filter(|it| it.len() > 2)
        .map(str::to_lowercase)
        .collect()
}

/// Lists the functions in `files`, skipping tests, stubs and files that do not parse.
fn functions(files: &Files) -> Vec<Function> {
    let mut found = Vec::new();
    let each = files.clone().into_iter().map(|file| Files::from([file]));
    for tree in each.flat_map(|file| SourceTree::parse(&file)) {
        for file in tree.without_tests().without_test_functions().files() {
            let all = functions_of(&file.ast).into_iter();
            found.extend(all.filter_map(|(signature, body)| function(file, signature, body)));
        }
    }
    found
}

/// Analyses a function, unless it still contains `todo!`.
fn function(file: &SourceFile, signature: &syn::Signature, body: &syn::Block) -> Option<Function> {
    let first = signature.ident.span().start().line;
    let last = body.brace_token.span.close().end().line;
    let lines = (1..).zip(file.text.lines()).take(last).skip(first - 1);
    let lines = lines.map(|(number, text)| (number, text.chars().take(160).collect()));
    let code = format!("{} {}", signature.to_token_stream(), body.to_token_stream());
    (!code.contains("todo !")).then(|| Function {
        place: Place {
            path: file.path.clone(),
            function: signature.ident.to_string(),
            lines: lines.collect(),
            story: None,
        },
        words: words(&code),
        decisions: decisions::lines(signature, body),
    })
}

pub(super) fn places(landmarks: &[Landmark], submission: &Files) -> Vec<Place> {
    let mut functions = functions(submission);
    functions.sort_by_key(|it| std::cmp::Reverse(it.decisions.len()));
    let deciding = || functions.iter().filter(|it| !it.decisions.is_empty());
    let mut uses = std::collections::BTreeMap::new();
    for word in functions.iter().flat_map(|it| &it.words) {
        *uses.entry(word).or_insert(0.0) += 1.0;
    }
    // A rare word says more than `self`, and a word that the student never uses says nothing.
    let weight = |word: &String| {
        uses.get(word).map_or(0.0, |uses| {
            (1.0 + functions.len() as f64 / uses).ln().powi(2)
        })
    };
    let shared = |one: &Words, other: &Words| one.intersection(other).map(weight).sum::<f64>();

    // Find the most similar function for each rule.
    let mut matches = Vec::new();
    for landmark in landmarks {
        let pairs =
            deciding().flat_map(|own| landmark.functions.iter().map(move |model| (own, model)));
        let scored = pairs.map(|(own, model)| {
            let cosine = shared(&own.words, model)
                / (shared(&own.words, &own.words) * shared(model, model)).sqrt();
            (cosine, own, Some(landmark))
        });
        matches.extend(
            scored
                .filter(|it| it.0 >= MIN_SIMILARITY)
                .max_by(|one, other| one.0.total_cmp(&other.0)),
        );
    }

    // Take the best matches first, and fill up with the functions that decide the most.
    matches.sort_by(|one, other| other.0.total_cmp(&one.0));
    matches.extend(deciding().map(|it| (0.0, it, None)));
    let mut seen = BTreeSet::new();
    matches.retain(|it| seen.insert(std::ptr::from_ref(it.1)));
    let quote = |(_, function, landmark): (f64, &Function, Option<&Landmark>)| {
        let all = &function.place.lines;
        let score = |lines: &[(usize, String)]| {
            let found = lines.iter().flat_map(|it| words(&it.1)).collect();
            landmark.map_or(0.0, |it| shared(&found, &it.lines))
        };
        // Quote the lines with a decision that best match the mutant's change, with some context.
        let best = all
            .windows(4)
            .enumerate()
            .filter(|(_, lines)| lines.iter().any(|it| function.decisions.contains(&it.0)))
            .rev()
            .max_by(|one, other| score(one.1).total_cmp(&score(other.1)));
        let first = best
            .map_or(0, |it| it.0.saturating_sub(3))
            .min(all.len().saturating_sub(LINES_QUOTED));
        Place {
            lines: all[first..].iter().take(LINES_QUOTED).cloned().collect(),
            story: landmark.map(|it| it.story.clone()),
            ..function.place.clone()
        }
    };
    matches.into_iter().take(MAX_PLACES).map(quote).collect()
}

#[cfg(test)]
mod tests {
    use super::{Files, Landmark, Narration, places};

    fn files(text: &str) -> Files {
        Files::from([("src/lib.rs".to_owned(), text.to_owned())])
    }

    /// The name and first quoted line of each place, and whether it is taken for the rule about
    /// votes.
    fn found(own: &Files) -> Vec<(String, usize, bool)> {
        let reference =
            "fn append(log: Log) { log.push(entry) }\nfn may_vote() { voted_for == candidate }";
        let mutant = files(&reference.replace("==", "!="));
        let landmark = Landmark::new(&Narration::default(), &files(reference), &mutant);
        let found = places(&[landmark], own).into_iter();
        found
            .map(|it| (it.function, it.lines[0].0, it.story.is_some()))
            .collect()
    }

    #[test]
    fn a_rule_is_found_under_another_name_and_never_in_tests_or_stubs() {
        let mut own = files(
            "#[test] fn may_vote() { if voted_for == candidate { a = b } }\nfn vote(candidate: \
             Id) { todo!() }\nfn append(log: &mut Log) { if new { log.push(entry).and(much, more) \
             } }\nfn grant() { candidate == voted || voted == None }",
        );
        own.insert("src/draft.rs".to_owned(), "fn (".to_owned());
        assert_eq!(
            found(&own),
            [("grant".into(), 4, true), ("append".into(), 3, false)]
        );
    }

    #[test]
    fn only_lines_that_decide_something_are_quoted() {
        let own = format!(
            "impl Node {{
                fn voted_for(&self) -> Id {{ self.voted_for.candidate }}
                fn may_vote(&self) -> bool {{ self.voted_for == candidate }}
                fn role(&self) -> Role {{ match self.vote {{ 1 => candidate, _ => voted_for }} }}
                fn set_vote(&mut self, candidate: Id) {{ self.voted_for = candidate }}
                fn new(candidate: Id) -> Self {{ Self {{ voted_for: candidate }} }}
                fn fmt(&self, f: &mut Formatter) {{ if voted_for == candidate {{ f.pad(vote) }} }}
                fn tick(&mut self) {{{} if late {{ self.stand() }} }}
            }}",
            "self.count();\n".repeat(20)
        );
        assert_eq!(found(&files(&own)), [("tick".into(), 17, false)]);
    }
}
