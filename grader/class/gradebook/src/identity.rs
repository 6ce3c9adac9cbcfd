//! Matches the people on a roster with the students in the gradebook. `people` stores the result.
//!
//! Matching relies on ids that outlast an assignment, unlike folder names and participant numbers.
//! A login can pass to someone else, so an email address or student number takes precedence over
//! it.

use std::collections::{BTreeSet, HashMap};

use platforms::names::disagree;
use platforms::person::{Id, IdKind, Person};

use crate::variant::variant_name;

/// A student's number in one gradebook.
pub type StudentKey = i64;

/// A student as the gradebook knows them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Student {
    /// The student's number in this gradebook.
    pub key: StudentKey,
    /// The student's name and ids on the latest roster that listed them.
    pub person: Person,
    /// The student's ids from earlier rosters, unless another student has taken them over.
    pub former: Vec<Id>,
}

impl Student {
    /// Returns the student's current and former ids.
    pub fn ids(&self) -> impl Iterator<Item = &Id> {
        self.person.ids.iter().chain(&self.former)
    }

    /// Whether they have an id that lasts beyond one assignment.
    pub fn is_named(&self) -> bool {
        self.ids().any(|id| !id.kind.belongs_to_one_assignment())
    }
}

/// What to do when a roster contradicts the gradebook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Contradiction {
    /// Skip the person, and report the conflict.
    Ask,
    /// Update the gradebook to match the roster, which may erase what earlier ones have shown.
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
    known: &[Student],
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
    students: Vec<&'a Student>,
    unclear: Option<String>,
}

/// The gradebook's students, by their ids.
struct StudentIndex<'a> {
    known: &'a [Student],
    by_id: HashMap<&'a Id, Vec<usize>>,
}

impl<'a> StudentIndex<'a> {
    fn new(known: &'a [Student]) -> Self {
        let mut by_id: HashMap<&Id, Vec<usize>> = HashMap::new();
        for (index, student) in known.iter().enumerate() {
            for id in student.ids() {
                by_id.entry(id).or_default().push(index);
            }
        }
        Self { known, by_id }
    }

    /// Returns the students who share an id of the given `kinds` with `person`.
    fn sharing_id(&self, person: &Person, kinds: impl Fn(IdKind) -> bool) -> Vec<&'a Student> {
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
        if person.lasting_ids().next().is_none() {
            // A person without a lasting id can only match a student who has none either.
            let mut same = self.sharing_id(person, |_| true);
            same.retain(|student| !student.is_named() && !names_conflict(person, student));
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
        mut students: Vec<&'a Student>,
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
        let names_agree = |student: &&Student| !names_conflict(person, student);
        if unclear.is_none() && students.iter().any(names_agree) {
            students.retain(names_agree);
        } else if unclear.is_none() {
            students.truncate(1);
        }
        Claim { students, unclear }
    }
}

/// Ranks a match, first by whether the names agree and then by the number of shared ids.
fn match_quality(person: &Person, student: &Student) -> (bool, usize) {
    let same = student.ids().filter(|id| person.ids.contains(id));
    (!names_conflict(person, student), same.count())
}

/// Returns whether both have a name, and the names cannot belong to the same person.
fn names_conflict(person: &Person, student: &Student) -> bool {
    is_name(&person.name, person.ids.iter())
        && is_name(&student.person.name, student.ids())
        && disagree(&person.name, &student.person.name)
}

/// Returns whether `name` is a real name, as opposed to an id that stands in for one.
fn is_name<'a>(name: &str, mut ids: impl Iterator<Item = &'a Id>) -> bool {
    name.contains(char::is_alphabetic)
        && !name.contains('@')
        && !ids.any(|id| id.text.eq_ignore_ascii_case(name.trim()))
}

fn has_permanent_id(student: &Student) -> bool {
    student.ids().any(|id| is_permanent(id.kind))
}

fn shares_current_id(person: &Person, student: &Student) -> bool {
    let mut current = student.person.ids.iter();
    current.any(|id| is_permanent(id.kind) && person.ids.contains(id))
}

/// Returns whether both have a permanent id of the same kind, but with different values.
fn ids_conflict(person: &Person, student: &Student) -> bool {
    person.ids.iter().any(|id| {
        is_permanent(id.kind)
            && student.ids().any(|other| other.kind == id.kind)
            && student.ids().all(|other| other != id)
    })
}

/// Lists a person's permanent ids, as in "`1001` and `ada@example.org`".
fn list_permanent_ids(person: &Person) -> String {
    let permanent = person.ids.iter().filter(|id| is_permanent(id.kind));
    let permanent: Vec<String> = permanent.map(|id| format!("`{id}`")).collect();
    permanent.join(" and ")
}

/// Names a student and the ids that they share with `person`.
fn describe_match(person: &Person, student: &Student) -> String {
    let mut shared: Vec<&Id> = student.ids().filter(|id| person.ids.contains(id)).collect();
    shared.sort_by_key(|id| (variant_name(id.kind), &id.text));
    let shared: Vec<String> = shared.iter().map(|id| format!("`{id}`")).collect();
    let name = &student.person.name;
    format!("{name} with the id {}", shared.join(" and "))
}

fn explain_name_conflict(person: &Person, student: &Student) -> String {
    format!(
        "the gradebook has {}, but the roster now gives that id to {}; correct the roster, or \
         add --trust-roster if this is the same person with another name",
        describe_match(person, student),
        person.name
    )
}

#[cfg(test)]
mod tests;
