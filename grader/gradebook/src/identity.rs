//! Matches the people on a roster with the students in the gradebook. `people` stores the result.
//!
//! Matching relies on ids that outlast an assignment, unlike folder names and participant numbers.
//! A login can pass to someone else, so an email address or student number takes precedence over
//! it.

use std::collections::{BTreeSet, HashMap};

use platforms::names::disagree;
use platforms::person::{Id, IdKind, Person};

/// A student's number in one gradebook.
pub type StudentKey = i64;

/// A student as stored in the gradebook.
#[derive(Debug, Clone)]
pub(crate) struct Known {
    pub(crate) key: StudentKey,
    pub(crate) name: String,
    /// Every id that the student has had, and whether it is current.
    pub(crate) ids: Vec<(Id, bool)>,
    /// Whether the student is on the latest roster.
    pub(crate) is_listed: bool,
}

/// What to do when a roster contradicts the gradebook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Contradiction {
    /// Skip the person, and report the conflict.
    Ask,
    /// Update the gradebook to match the roster.
    TrustTheList,
}

/// The result of identifying one person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Identity {
    /// An existing student, and any duplicate records to merge into theirs.
    Known(StudentKey, Vec<StudentKey>),
    /// A new student, and the record to split them from if an earlier roster confused two people.
    New(Option<StudentKey>),
    /// The instructor has to decide. The text explains the conflict.
    Unclear(String),
}

/// Returns whether ids of this kind are never reassigned to another person.
fn is_permanent(kind: IdKind) -> bool {
    matches!(
        kind,
        IdKind::StudentNumber | IdKind::Email | IdKind::CanvasUser
    )
}

/// Identifies all `people` at once, so that no two of them become the same student. The slice must
/// not contain duplicates.
pub(crate) fn identify(
    known: &[Known],
    people: &[Person],
    contradiction: Contradiction,
) -> Vec<Identity> {
    let students_by_id = StudentIndex::new(known);
    let claims: Vec<Claim<'_>> = people
        .iter()
        .map(|person| students_by_id.claim(person, contradiction))
        .collect();
    let mut claimed: HashMap<StudentKey, Vec<usize>> = HashMap::new();
    for (index, claim) in claims.iter().enumerate() {
        for student in &claim.students {
            claimed.entry(student.key).or_default().push(index);
        }
    }

    // If several people claim the same student, the best match wins.
    let decide = |(index, claim): (usize, &Claim<'_>)| {
        let person = &people[index];
        if let Some(why) = &claim.unclear {
            return Identity::Unclear(why.clone());
        }
        let Some((first, others)) = claim.students.split_first() else {
            return Identity::New(None);
        };
        let rivals = &claimed[&first.key];
        let best = rivals.iter().copied().max_by_key(|&rival| {
            let clear = claims[rival].unclear.is_none();
            (
                clear,
                match_quality(&people[rival], first),
                std::cmp::Reverse(rival),
            )
        });
        if best != Some(index) {
            // Two rows of a roster are two people, whatever an earlier roster said.
            return Identity::New(Some(first.key));
        }
        if rivals.len() == 1 && contradiction == Contradiction::Ask && names_conflict(person, first)
        {
            return Identity::Unclear(explain_name_conflict(person, first));
        }
        let alone = others.iter().filter(|other| claimed[&other.key].len() == 1);
        Identity::Known(first.key, alone.map(|other| other.key).collect())
    };
    claims.iter().enumerate().map(decide).collect()
}

/// The students that a person could be, the likeliest first.
struct Claim<'a> {
    students: Vec<&'a Known>,
    unclear: Option<String>,
}

/// The gradebook's students, by their ids.
struct StudentIndex<'a> {
    known: &'a [Known],
    by_id: HashMap<&'a Id, Vec<usize>>,
}

impl<'a> StudentIndex<'a> {
    fn new(known: &'a [Known]) -> Self {
        let mut by_id: HashMap<&Id, Vec<usize>> = HashMap::new();
        for (index, student) in known.iter().enumerate() {
            for (id, _) in &student.ids {
                by_id.entry(id).or_default().push(index);
            }
        }
        Self { known, by_id }
    }

    /// Returns the students who share an id of the given `kinds` with `person`.
    fn sharing_id(&self, person: &Person, kinds: impl Fn(IdKind) -> bool) -> Vec<&'a Known> {
        let ids = person.ids.iter().filter(|id| kinds(id.kind));
        let places = ids.filter_map(|id| self.by_id.get(id)).flatten();
        let places: BTreeSet<usize> = places.copied().collect();
        places.into_iter().map(|index| &self.known[index]).collect()
    }

    fn claim(&self, person: &Person, contradiction: Contradiction) -> Claim<'a> {
        let clear = |students| Claim {
            students,
            unclear: None,
        };
        if person
            .ids
            .iter()
            .all(|id| id.kind.belongs_to_one_assignment())
        {
            // A person without a lasting id can only match a student who has none either.
            let mut same = self.sharing_id(person, |_| true);
            same.retain(|student| !has_lasting_id(student) && !names_conflict(person, student));
            same.truncate(1);
            return clear(same);
        }

        let mut permanent = self.sharing_id(person, is_permanent);
        // Ignore a match on a former id if the names differ.
        permanent.retain(|student| {
            shares_current_id(person, student) || !names_conflict(person, student)
        });
        let mut by_login = self.sharing_id(person, |kind| {
            !is_permanent(kind) && !kind.belongs_to_one_assignment()
        });
        by_login.retain(|student| permanent.iter().all(|other| other.key != student.key));

        // Logins decide only if no permanent id matches. Otherwise they can only reveal duplicates.
        match permanent.len() {
            0 => {
                by_login.retain(|student| {
                    !ids_conflict(person, student) || !names_conflict(person, student)
                });
                let (with_permanent, mut without): (Vec<_>, Vec<_>) = by_login
                    .into_iter()
                    .partition(|student| has_permanent_id(student));
                if with_permanent.len() > 1 {
                    return self.ambiguous_claim(person, with_permanent, contradiction);
                }
                without.splice(0..0, with_permanent);
                clear(without)
            }
            1 => {
                by_login.retain(|student| {
                    !has_permanent_id(student) && !names_conflict(person, student)
                });
                permanent.extend(by_login);
                clear(permanent)
            }
            _ => self.ambiguous_claim(person, permanent, contradiction),
        }
    }

    /// Handles a person whose ids belong to several students.
    fn ambiguous_claim(
        &self,
        person: &Person,
        mut students: Vec<&'a Known>,
        contradiction: Contradiction,
    ) -> Claim<'a> {
        let unclear = (contradiction == Contradiction::Ask).then(|| {
            let named = students
                .iter()
                .map(|student| describe_match(person, student));
            format!(
                "the roster has {} in one row, but in the gradebook these ids belong to two \
                 students: {}; correct the roster, or add --trust-roster if it is right",
                list_permanent_ids(person),
                named.collect::<Vec<_>>().join(", and ")
            )
        });
        students.sort_by_key(|student| std::cmp::Reverse(match_quality(person, student)));
        // When trusting the roster, do not merge a student with a different name: they only had the
        // wrong id.
        let names_agree = |student: &&Known| !names_conflict(person, student);
        if unclear.is_none() && students.iter().any(names_agree) {
            students.retain(names_agree);
        } else if unclear.is_none() {
            students.truncate(1);
        }
        Claim { students, unclear }
    }
}

/// Ranks a match, first by whether the names agree and then by the number of shared ids.
fn match_quality(person: &Person, student: &Known) -> (bool, usize) {
    let same = student.ids.iter().filter(|(id, _)| person.ids.contains(id));
    (!names_conflict(person, student), same.count())
}

/// Returns whether both have a name, and the names cannot belong to the same person.
fn names_conflict(person: &Person, student: &Known) -> bool {
    let student_ids = student.ids.iter().map(|(id, _)| id);
    is_name(&person.name, person.ids.iter())
        && is_name(&student.name, student_ids)
        && disagree(&person.name, &student.name)
}

/// Returns whether `name` is a real name, as opposed to an id that stands in for one.
fn is_name<'a>(name: &str, mut ids: impl Iterator<Item = &'a Id>) -> bool {
    name.contains(char::is_alphabetic)
        && !name.contains('@')
        && !ids.any(|id| id.text.eq_ignore_ascii_case(name.trim()))
}

fn has_lasting_id(student: &Known) -> bool {
    let mut kinds = student.ids.iter().map(|(id, _)| id.kind);
    kinds.any(|kind| !kind.belongs_to_one_assignment())
}

fn has_permanent_id(student: &Known) -> bool {
    student.ids.iter().any(|(id, _)| is_permanent(id.kind))
}

fn shares_current_id(person: &Person, student: &Known) -> bool {
    let mut current = student.ids.iter().filter(|(_, is_current)| *is_current);
    current.any(|(id, _)| is_permanent(id.kind) && person.ids.contains(id))
}

/// Returns whether both have a permanent id of the same kind, but with different values.
fn ids_conflict(person: &Person, student: &Known) -> bool {
    person.ids.iter().any(|id| {
        is_permanent(id.kind)
            && student.ids.iter().any(|(other, _)| other.kind == id.kind)
            && student.ids.iter().all(|(other, _)| other != id)
    })
}

/// Lists a person's permanent ids, as in "`1001` and `ada@example.org`".
fn list_permanent_ids(person: &Person) -> String {
    let permanent = person.ids.iter().filter(|id| is_permanent(id.kind));
    let permanent: Vec<String> = permanent.map(|id| format!("`{id}`")).collect();
    permanent.join(" and ")
}

/// Names a student and the ids that they share with `person`.
fn describe_match(person: &Person, student: &Known) -> String {
    let shared = student.ids.iter().filter(|(id, _)| person.ids.contains(id));
    let shared: Vec<String> = shared.map(|(id, _)| format!("`{id}`")).collect();
    format!("{} with the id {}", student.name, shared.join(" and "))
}

fn explain_name_conflict(person: &Person, student: &Known) -> String {
    format!(
        "the gradebook has {}, but the roster now gives that id to {}; correct the roster, or \
         add --trust-roster if this is the same person with another name",
        describe_match(person, student),
        person.name
    )
}

#[cfg(test)]
mod tests;
