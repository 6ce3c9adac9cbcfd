//! Counts the known mistakes in an exercise.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use mutation::diagnosis::story_figure;
use verdict::score::{Finding, Outcome};

use crate::people::key;
use crate::results::Standings;

/// How many mistakes are shown, besides those that are as frequent as the last of them.
const MAX_SHOWN: usize = 3;

/// The known mistakes in the attempts that count.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Mistakes {
    /// How many submissions lost points in tests.
    pub(crate) imperfect: usize,
    /// How many of them have a known mistake.
    pub(crate) diagnosed: usize,
    /// The mistakes to show, with the most frequent one first.
    pub(crate) most_frequent: Vec<Mistake>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Mistake {
    pub(crate) title: String,
    pub(crate) message: String,
    /// The keys of the students who made it.
    pub(crate) students: Vec<String>,
    pub(crate) story_command: Option<String>,
    pub(crate) story_figure: Option<String>,
}

impl Mistakes {
    pub(crate) fn count(standings: &Standings) -> Self {
        let mut mistakes = Self::default();
        let mut by_title: BTreeMap<&str, (&Finding, Vec<String>)> = BTreeMap::new();
        for (entry, standing) in standings.submitted() {
            let verdict = &standing.attempt.verdict;
            if verdict.outcome != Outcome::Graded || verdict.is_full() {
                continue;
            }
            let findings = verdict.findings.iter();
            let mut known = findings
                .filter_map(|finding| Some((finding.mistake.as_deref()?, finding)))
                .peekable();
            mistakes.imperfect += 1;
            mistakes.diagnosed += usize::from(known.peek().is_some());
            for (title, finding) in known {
                let (_, students) = by_title.entry(title).or_insert((finding, Vec::new()));
                students.push(key(&entry.student.person));
            }
        }

        let all = by_title
            .into_iter()
            .map(|(title, (finding, students))| Mistake {
                title: title.to_owned(),
                message: finding.message.clone(),
                students,
                story_command: finding.command.clone(),
                story_figure: story_figure(finding, &standings.exercise.folder),
            });
        mistakes.most_frequent = most_frequent(all.collect());
        mistakes
    }
}

/// Sorts the `mistakes` by their number of students, and keeps those to show.
fn most_frequent(mut mistakes: Vec<Mistake>) -> Vec<Mistake> {
    mistakes.sort_by_key(|mistake| Reverse(mistake.students.len()));
    let min_students = mistakes
        .get(MAX_SHOWN - 1)
        .map_or(0, |it| it.students.len());
    mistakes.retain(|mistake| mistake.students.len() >= min_students);
    mistakes
}

#[cfg(test)]
mod tests {
    use super::{Mistake, most_frequent};

    #[test]
    fn a_mistake_that_ties_with_the_third_is_shown_too() {
        let mistakes = [2, 1, 5, 2, 2, 2].map(|count| Mistake {
            students: vec![String::new(); count],
            ..Mistake::default()
        });
        let shown = most_frequent(mistakes.into());
        let counts: Vec<usize> = shown.iter().map(|it| it.students.len()).collect();
        assert_eq!(counts, [5, 2, 2, 2, 2]);
    }
}
