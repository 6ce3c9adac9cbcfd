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

use std::collections::{BTreeMap, BTreeSet};

use quote::ToTokens;
use source::syntax::functions_of;
use source::{Files, SourceFile, SourceTree};
use spacetime::story::Narration;

use super::decisions;

const MAX_PLACES: usize = 3;
const LINES_QUOTED: usize = 12;
const MAX_LINE_LEN: usize = 160;
/// How many consecutive lines are compared with a mutant's change, to choose what to quote.
const WINDOW_LINES: usize = 4;
/// How many lines a quotation shows above the best window.
const CONTEXT_LINES: usize = 3;
/// The cosine similarity that a function needs to count as implementing a rule.
const MIN_SIMILARITY: f64 = 0.2;

type Words = BTreeSet<String>;

/// A function to ask about.
#[derive(Debug, Clone)]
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
            let lines: Vec<_> = place.lines.iter().map(|(_, text)| text.as_str()).collect();
            let mutated = mutant
                .get(&place.path)
                .map_or(String::new(), |text| text.replace('\r', ""));
            if !mutated.contains(&lines.join("\n")) {
                landmark.functions.push(all);
                landmark.lines.extend(
                    lines
                        .into_iter()
                        .filter(|line| !mutated.contains(line))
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
        .filter(|word| word.len() > 2)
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
            found.extend(all.filter_map(|(signature, body)| analyse(file, signature, body)));
        }
    }
    found
}

/// Analyses a function, unless it still contains `todo!`.
fn analyse(file: &SourceFile, signature: &syn::Signature, body: &syn::Block) -> Option<Function> {
    let first = signature.ident.span().start().line;
    let last = body.brace_token.span.close().end().line;
    let lines = (1..).zip(file.text.lines()).take(last).skip(first - 1);
    let lines = lines.map(|(number, text)| (number, text.chars().take(MAX_LINE_LEN).collect()));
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

/// How much each word says about a function of one submission. A rare word says more than `self`,
/// and a word that the student never uses says nothing.
struct WordWeights<'a>(BTreeMap<&'a String, f64>);

impl<'a> WordWeights<'a> {
    fn new(functions: &'a [Function]) -> Self {
        let mut uses: BTreeMap<&String, f64> = BTreeMap::new();
        for word in functions.iter().flat_map(|function| &function.words) {
            *uses.entry(word).or_default() += 1.0;
        }
        // This is the inverse document frequency, squared because it only occurs in dot products.
        let weight = |count: f64| (1.0 + functions.len() as f64 / count).ln().powi(2);
        Self(
            uses.into_iter()
                .map(|(word, count)| (word, weight(count)))
                .collect(),
        )
    }

    /// Returns the total weight of the words that are in both sets.
    fn overlap(&self, one: &Words, other: &Words) -> f64 {
        one.intersection(other)
            .map(|word| self.0.get(word).copied().unwrap_or(0.0))
            .sum()
    }

    fn cosine(&self, one: &Words, other: &Words) -> f64 {
        self.overlap(one, other) / (self.overlap(one, one) * self.overlap(other, other)).sqrt()
    }
}

/// A function of the submission, and the rule that it resembles, if any.
struct Candidate<'a> {
    function: &'a Function,
    landmark: Option<&'a Landmark>,
    similarity: f64,
}

impl Candidate<'_> {
    /// Quotes the lines with a decision that best match the mutant's change, with some context.
    fn quote(&self, weights: &WordWeights<'_>) -> Place {
        let Function {
            place, decisions, ..
        } = self.function;
        let score = |window: &[(usize, String)]| {
            let found = window.iter().flat_map(|(_, text)| words(text)).collect();
            self.landmark
                .map_or(0.0, |landmark| weights.overlap(&found, &landmark.lines))
        };
        // `max_by` returns the last of equals, so reversing makes the earliest window win a tie.
        let best = place
            .lines
            .windows(WINDOW_LINES)
            .enumerate()
            .filter(|(_, window)| window.iter().any(|(number, _)| decisions.contains(number)))
            .rev()
            .max_by(|(_, one), (_, other)| score(one).total_cmp(&score(other)));
        let first = best
            .map_or(0, |(start, _)| start.saturating_sub(CONTEXT_LINES))
            .min(place.lines.len().saturating_sub(LINES_QUOTED));
        Place {
            lines: place.lines[first..]
                .iter()
                .take(LINES_QUOTED)
                .cloned()
                .collect(),
            story: self.landmark.map(|landmark| landmark.story.clone()),
            ..place.clone()
        }
    }
}

pub(super) fn places(landmarks: &[Landmark], submission: &Files) -> Vec<Place> {
    let mut functions = functions(submission);
    functions.sort_by_key(|function| std::cmp::Reverse(function.decisions.len()));
    let deciding: Vec<&Function> = functions
        .iter()
        .filter(|function| !function.decisions.is_empty())
        .collect();
    let weights = WordWeights::new(&functions);

    // Find the most similar function for each rule.
    let mut candidates = Vec::new();
    for landmark in landmarks {
        let mut best: Option<Candidate<'_>> = None;
        for function in &deciding {
            for model in &landmark.functions {
                let similarity = weights.cosine(&function.words, model);
                if similarity >= best.as_ref().map_or(MIN_SIMILARITY, |best| best.similarity) {
                    best = Some(Candidate {
                        function,
                        landmark: Some(landmark),
                        similarity,
                    });
                }
            }
        }
        candidates.extend(best);
    }

    // Take the best matches first, and fill up with the functions that decide the most.
    candidates.sort_by(|one, other| other.similarity.total_cmp(&one.similarity));
    candidates.extend(deciding.iter().map(|function| Candidate {
        function,
        landmark: None,
        similarity: 0.0,
    }));
    let mut seen = BTreeSet::new();
    candidates.retain(|candidate| seen.insert(std::ptr::from_ref(candidate.function)));
    candidates
        .iter()
        .take(MAX_PLACES)
        .map(|candidate| candidate.quote(&weights))
        .collect()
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
