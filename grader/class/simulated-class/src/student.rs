//! Generates students and their ids.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::names::{self, Name};
use crate::random::Random;

/// The indices of two students who are given the same name on purpose.
const NAMESAKES: (usize, usize) = (1, 5);
/// How many names are drawn before a duplicate is accepted.
const MAX_DRAWS: usize = 40;

/// A fictional student.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Student {
    /// The name, as its owner writes it.
    pub name: String,
    /// The name as lists sort it: `Family, Given`.
    pub sortable_name: String,
    /// The student number with leading zeros: Moodle's `ID number`, or Canvas's `SIS User ID`.
    pub student_number: String,
    /// The email address.
    pub email: String,
    /// The name to log in with.
    pub username: String,
    /// The user id in Canvas.
    pub canvas_user: String,
}

/// Generates the first `size` students for `seed`.
pub(crate) fn class(seed: u64, size: usize) -> Vec<Student> {
    let mut random = Random::new(seed, &["class"]);
    let mut number = 8_000 + random.below(2_000);
    let mut canvas_user = 600 + random.below(300);
    let first_language = random.below(100);
    let mut known: BTreeSet<Name> = BTreeSet::new();
    let mut logins: BTreeMap<String, usize> = BTreeMap::new();
    let mut names: Vec<Name> = Vec::new();
    let mut students = Vec::new();
    for index in 0..size {
        let mut random = Random::new(seed, &["student", &index.to_string()]);
        let name = if index == NAMESAKES.1 {
            names[NAMESAKES.0].clone()
        } else {
            draw_unused_name(first_language + index, &known, &mut random)
        };
        known.insert(name.clone());
        names.push(name.clone());
        number += 1 + random.below(40);
        canvas_user += 1 + random.below(9);
        students.push(Student {
            student_number: format!("{number:07}"),
            email: format!(
                "{}@example.org",
                claim_unique(name.plain.join("."), &mut logins)
            ),
            username: claim_unique(login(&name), &mut logins),
            canvas_user: canvas_user.to_string(),
            name: name.full,
            sortable_name: name.sortable,
        });
    }
    students
}

/// Draws a name that is not `known`, if possible. After three collisions, it tries middle names.
fn draw_unused_name(index: usize, known: &BTreeSet<Name>, random: &mut Random) -> Name {
    let mut draws = (0..MAX_DRAWS).map(|draw| names::draw(index + draw, draw > 2, random));
    let fresh = draws.find(|name| !known.contains(name));
    fresh.unwrap_or_else(|| names::draw(index, true, random))
}

/// The first letter of the given name, and the family name.
fn login(name: &Name) -> String {
    match &name.plain[..] {
        [given, family] => format!("{}{family}", &given[..1]),
        whole => whole.concat(),
    }
}

/// Appends a number to `text` if it is already taken.
fn claim_unique(text: String, taken: &mut BTreeMap<String, usize>) -> String {
    let count = taken.entry(text.clone()).or_default();
    *count += 1;
    match *count {
        1 => text,
        more => format!("{text}{more}"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::class;

    #[test]
    fn ids_are_unique_and_two_students_share_a_name() {
        let students = class(3, 400);
        let ids = |of: fn(&super::Student) -> &String| {
            students.iter().map(of).collect::<BTreeSet<_>>().len()
        };
        assert_eq!(ids(|student| &student.student_number), 400);
        assert_eq!(ids(|student| &student.email), 400);
        assert_eq!(ids(|student| &student.username), 400);
        assert_eq!(ids(|student| &student.canvas_user), 400);
        assert_eq!(ids(|student| &student.name), 399, "one pair of namesakes");
        assert!(
            students
                .iter()
                .all(|student| student.student_number.starts_with("00"))
        );
        assert!(students.iter().all(|student| student.email.is_ascii()));
    }

    #[test]
    fn a_smaller_class_is_the_beginning_of_a_larger_one() {
        assert_eq!(class(3, 400)[..25], class(3, 25));
        assert_ne!(class(3, 25), class(4, 25));
    }

    #[test]
    fn a_small_class_speaks_many_languages() {
        let students = class(8, 13);
        let has = |letters: std::ops::RangeInclusive<char>| {
            let mut names = students.iter().flat_map(|student| student.name.chars());
            names.any(|letter| letters.contains(&letter))
        };
        assert!(has('а'..='я') && has('一'..='龥') && has('ب'..='ي') && has('α'..='ω'));
        assert!(
            students
                .iter()
                .any(|student| !student.sortable_name.contains(','))
        );
    }
}
