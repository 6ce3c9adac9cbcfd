//! What an exam may ask about: its exercise, and what was taught before it.

use std::collections::BTreeSet;

use formats::outline::{Chapter, Outline, Placement};

use super::OpenQuestion;

/// Separates the questions that a class can answer from those about subjects it has not been
/// taught.
#[derive(Debug, Clone)]
pub struct Scope {
    /// The names and subjects of the exercises that were not taught, as [`spaced`] gives them.
    foreign: BTreeSet<String>,
}

impl Scope {
    /// Creates a scope with the exercise and its direct and indirect prerequisites.
    pub fn of_exercise(outline: &Outline, exercise: &str) -> Self {
        Self::of_taught(outline, vec![exercise])
    }

    /// Like [`Self::of_exercise`], but includes the exercises that come earlier in `plan`.
    ///
    /// Fails if there is no such plan, or the exercise is not in it.
    pub fn in_plan(outline: &Outline, exercise: &str, plan: &str) -> Result<Self, String> {
        let mut taught = outline.exercises_of(plan).ok_or_else(|| {
            let known = outline.plan_names().join(", ");
            format!("unknown plan `{plan}`; the course has: {known}")
        })?;
        let place = taught.iter().position(|package| *package == exercise).ok_or_else(|| {
            format!(
                "the plan `{plan}` does not have {exercise}; without `--plan`, the exam assumes \
                 only its prerequisites")
        })?;
        taught.truncate(place + 1);
        Ok(Self::of_taught(outline, taught))
    }

    fn of_taught<'a>(outline: &'a Outline, mut open: Vec<&'a str>) -> Self {
        let mut taught = BTreeSet::new();
        while let Some(package) = open.pop() {
            if let Some(place) = outline.placement(package)
                && taught.insert(package)
            {
                open.extend(place.prerequisites.iter().map(String::as_str));
            }
        }
        let names = |are_taught: bool| {
            let places = outline.exercises.iter();
            let places = places.filter(|place| taught.contains(&*place.package) == are_taught);
            let names = |place: &'a Placement| place.subjects.iter().chain([&place.package]);
            places
                .flat_map(names)
                .map(|name| spaced(name))
                .collect::<BTreeSet<_>>()
        };
        let mut foreign = &names(false) - &names(true);
        // A class may have read a chapter before the exam or after it, so no question may link to
        // one.
        foreign.insert(spaced(Chapter::FOLDER));
        Self { foreign }
    }

    /// Whether the question neither names nor links to anything that was not taught. Its answer may
    /// point ahead.
    pub fn allows(&self, question: &OpenQuestion) -> bool {
        let text = spaced(&format!(
            "{} {}",
            question.question,
            question.links.join(" ")
        ));
        !self.foreign.iter().any(|name| text.contains(name))
    }
}

/// Normalises words to lower case and singular, with spaces around each, so that `Vector clocks`
/// matches `vector-clock`.
fn spaced(text: &str) -> String {
    let words = text.split(|it: char| !it.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .fold(" ".to_owned(), |all, word| {
            all + word.to_lowercase().trim_end_matches('s') + " "
        })
}

#[cfg(test)]
mod tests {

    use test_support::fixtures::real_course;

    use super::super::open;
    use super::Scope;

    #[test]
    fn a_question_waits_until_its_subject_has_been_taught() {
        let course = real_course();
        let six = Some("6-weeks");
        let fourteen = Some("14-weeks");
        for (exercise, plan, question, expected) in [
            ("raft-core", None, "Is Raft like Paxos?", false),
            ("raft-core", six, "Is Raft like Multi-Paxos?", false),
            ("raft-core", fourteen, "Is Raft like Paxos?", true),
            (
                "raft-core",
                fourteen,
                "Why not two-phase\n   commit?",
                false,
            ),
            ("raft-core", None, "Why no CRDTs?", false),
            (
                "raft-core",
                None,
                "And [there](../paxos-engine/LESSON.md)?",
                false,
            ),
            ("raft-core", None, "And in `raft-node`?", false),
            (
                "raft-core",
                None,
                "And [this](../../docs/book/quorums.md)?",
                false,
            ),
            ("raft-core", None, "Is a draft linearizable?", true),
            ("paxos-engine", None, "Do vector clocks help Paxos?", true),
            ("distributed-transactions", None, "Could Raft help?", false),
            ("distributed-transactions", six, "Could Raft help?", true),
        ] {
            let scope = match plan {
                Some(plan) => Scope::in_plan(course.outline(), exercise, plan).unwrap(),
                None => Scope::of_exercise(course.outline(), exercise),
            };
            let lesson =
                format!("\n## To think about\n\n1. {question}\n\n<details>\n\n1. See Paxos.");
            let is_allowed = scope.allows(&open::read(&lesson)[0]);
            assert_eq!(is_allowed, expected, "{exercise} in {plan:?}: {question}");
        }
        let refusal = |plan| Scope::in_plan(course.outline(), "paxos-engine", plan).unwrap_err();
        assert!(refusal("6-weeks").contains("does not have paxos-engine"));
        assert!(refusal("6").contains("6-weeks, 14-weeks, raft, core"));
    }
}
