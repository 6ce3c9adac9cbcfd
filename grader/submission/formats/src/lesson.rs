//! Reads which public tests a lesson runs.
//!
//! A step lists its tests in a comment like `<!-- tests: a_majority_wins ballots:: -->`, or shows
//! them in commands like `$ cargo test -p votes ballots::`. Either way, each word is a filter that
//! selects the tests whose paths contain it.

const LIST_START: &str = "<!-- tests:";

/// A filter that selects public tests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Filter<'a> {
    /// The line of the lesson at which its comment or command begins, counted from 1.
    pub line: usize,
    /// The text that a test's path must contain.
    pub text: &'a str,
}

impl Filter<'_> {
    /// Whether this selects the public test with a name like `file::test`.
    pub fn selects(&self, test: &str) -> bool {
        format!("public::{test}").contains(self.text)
    }
}

/// Returns the filters of the lesson's comments and commands, in order.
pub fn filters<'a>(package: &str, lesson: &'a str) -> Vec<Filter<'a>> {
    let command = format!("$ cargo test -p {package} ");
    let mut filters = listed_filters(lesson);
    for (line, text) in (1..).zip(lesson.lines()) {
        let arguments = text.strip_prefix(&command).unwrap_or_default();
        let mut words = arguments.split_whitespace();
        while let Some(word) = words.next() {
            match word {
                "--skip" | "--features" | "--test-threads" | "--test" => drop(words.next()),
                comment if comment.starts_with('#') => break,
                flag if flag.starts_with('-') => {}
                text => filters.push(Filter { line, text }),
            }
        }
    }
    filters.sort_by_key(|filter| filter.line);
    filters
}

/// Returns only the filters that the lesson lists in comments.
pub fn listed_filters(lesson: &str) -> Vec<Filter<'_>> {
    let mut filters = Vec::new();
    for (start, _) in lesson.match_indices(LIST_START) {
        let line = lesson[..start].matches('\n').count() + 1;
        let rest = &lesson[start + LIST_START.len()..];
        let (list, _) = rest.split_once("-->").unwrap_or_default();
        filters.extend(list.split_whitespace().map(|text| Filter { line, text }));
    }
    filters
}
