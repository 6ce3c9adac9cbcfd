//! Matches the people of a list with the students in the gradebook. `people` stores the result.
//!
//! People are joined by ids that last, never by the names of folders or the numbers of one assignment.
//! Logins change hands, so an address or a student number decides against them.

use std::collections::{BTreeSet, HashMap};

use platforms::names::disagree;
use platforms::person::{Id, IdKind, Person};

/// A student's number in one gradebook.
pub type StudentKey = i64;

/// A student as the file has them.
#[derive(Debug, Clone)]
pub(crate) struct Known {
    pub(crate) key: StudentKey,
    pub(crate) name: String,
    /// All ids, and whether the last list that had the student had this one.
    pub(crate) ids: Vec<(Id, bool)>,
    /// Whether the last list of the class had them.
    pub(crate) is_listed: bool,
}

/// What to do where a list contradicts the gradebook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Contradiction {
    /// Leave the person out, and say what contradicts what.
    Ask,
    /// The list is right.
    TrustTheList,
}

/// The student that a person of the list is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Identity {
    /// This student, together with others that were only known by a login of theirs.
    Known(StudentKey, Vec<StudentKey>),
    /// A new student; attempts of this person that another student had are moved.
    New(Option<StudentKey>),
    /// Only the instructor can tell, for this reason.
    Unclear(String),
}

/// Ids that are given to one person and stay with them.
fn is_own(kind: IdKind) -> bool {
    matches!(
        kind,
        IdKind::StudentNumber | IdKind::Email | IdKind::CanvasUser
    )
}

/// Decides for all people of one run together. They are different persons.
pub(crate) fn identify(
    known: &[Known],
    people: &[Person],
    contradiction: Contradiction,
) -> Vec<Identity> {
    let register = Register::new(known);
    let claims: Vec<Claim<'_>> = people
        .iter()
        .map(|person| register.claim(person, contradiction))
        .collect();
    let mut claimed: HashMap<StudentKey, Vec<usize>> = HashMap::new();
    for (at, claim) in claims.iter().enumerate() {
        for student in &claim.students {
            claimed.entry(student.key).or_default().push(at);
        }
    }
    let decide = |(at, claim): (usize, &Claim<'_>)| {
        let person = &people[at];
        if let Some(why) = &claim.unclear {
            return Identity::Unclear(why.clone());
        }
        let Some((first, others)) = claim.students.split_first() else {
            return Identity::New(None);
        };
        let rivals = &claimed[&first.key];
        let best = rivals.iter().copied().max_by_key(|&rival| {
            let clear = claims[rival].unclear.is_none();
            (clear, fit(&people[rival], first), std::cmp::Reverse(rival))
        });
        if best != Some(at) {
            // Two rows of one list are two persons, whatever an earlier list said.
            return Identity::New(Some(first.key));
        }
        if rivals.len() == 1 && contradiction == Contradiction::Ask && is_other(person, first) {
            return Identity::Unclear(renamed(person, first));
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
struct Register<'a> {
    known: &'a [Known],
    by_id: HashMap<&'a Id, Vec<usize>>,
}

impl<'a> Register<'a> {
    fn new(known: &'a [Known]) -> Self {
        let mut by_id: HashMap<&Id, Vec<usize>> = HashMap::new();
        for (at, student) in known.iter().enumerate() {
            for (id, _) in &student.ids {
                by_id.entry(id).or_default().push(at);
            }
        }
        Self { known, by_id }
    }

    /// The students with one of the person's ids of some kinds.
    fn with(&self, person: &Person, kinds: impl Fn(IdKind) -> bool) -> Vec<&'a Known> {
        let ids = person.ids.iter().filter(|id| kinds(id.kind));
        let places = ids.filter_map(|id| self.by_id.get(id)).flatten();
        let places: BTreeSet<usize> = places.copied().collect();
        places.into_iter().map(|at| &self.known[at]).collect()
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
            // Nothing better is known of them, now or before.
            let mut same = self.with(person, |_| true);
            same.retain(|student| !has_lasting(student) && !is_other(person, student));
            same.truncate(1);
            return clear(same);
        }
        let mut own = self.with(person, is_own);
        // An earlier id that another student has now is no sign.
        own.retain(|student| shares_current(person, student) || !is_other(person, student));
        let mut by_login = self.with(person, |kind| {
            !is_own(kind) && !kind.belongs_to_one_assignment()
        });
        by_login.retain(|student| own.iter().all(|other| other.key != student.key));
        match own.len() {
            0 => {
                by_login.retain(|student| !differs(person, student) || !is_other(person, student));
                let (with_own, mut without): (Vec<_>, Vec<_>) =
                    by_login.into_iter().partition(|student| has_own(student));
                if with_own.len() > 1 {
                    return self.several(person, with_own, contradiction);
                }
                without.splice(0..0, with_own);
                clear(without)
            }
            1 => {
                by_login.retain(|student| !has_own(student) && !is_other(person, student));
                own.extend(by_login);
                clear(own)
            }
            _ => self.several(person, own, contradiction),
        }
    }

    /// Several known students would become one.
    fn several(
        &self,
        person: &Person,
        mut students: Vec<&'a Known>,
        contradiction: Contradiction,
    ) -> Claim<'a> {
        let unclear = (contradiction == Contradiction::Ask).then(|| {
            let named = students.iter().map(|student| described(person, student));
            format!(
                "the roster has {} in one row, but in the gradebook these ids belong to two students: {}; \
                 correct the roster, or add --trust-roster if it is right",
                ids(person),
                named.collect::<Vec<_>>().join(", and ")
            )
        });
        students.sort_by_key(|student| std::cmp::Reverse(fit(person, student)));
        // A student with another name only had an id that is this person's.
        let names_agree = |student: &&Known| !is_other(person, student);
        if unclear.is_none() && students.iter().any(names_agree) {
            students.retain(names_agree);
        } else if unclear.is_none() {
            students.truncate(1);
        }
        Claim { students, unclear }
    }
}

/// How well a student fits: the name, and how many ids are the same.
fn fit(person: &Person, student: &Known) -> (bool, usize) {
    let same = student.ids.iter().filter(|(id, _)| person.ids.contains(id));
    (!is_other(person, student), same.count())
}

/// Whether both have a name, and the names are those of two people.
fn is_other(person: &Person, student: &Known) -> bool {
    let student_ids = student.ids.iter().map(|(id, _)| id);
    is_name(&person.name, person.ids.iter())
        && is_name(&student.name, student_ids)
        && disagree(&person.name, &student.name)
}

/// Whether a name is one, and no id in its place.
fn is_name<'a>(name: &str, mut ids: impl Iterator<Item = &'a Id>) -> bool {
    name.contains(char::is_alphabetic)
        && !name.contains('@')
        && !ids.any(|id| id.text.eq_ignore_ascii_case(name.trim()))
}

fn has_lasting(student: &Known) -> bool {
    let mut kinds = student.ids.iter().map(|(id, _)| id.kind);
    kinds.any(|kind| !kind.belongs_to_one_assignment())
}

fn has_own(student: &Known) -> bool {
    student.ids.iter().any(|(id, _)| is_own(id.kind))
}

fn shares_current(person: &Person, student: &Known) -> bool {
    let mut current = student.ids.iter().filter(|(_, is_current)| *is_current);
    current.any(|(id, _)| is_own(id.kind) && person.ids.contains(id))
}

/// Whether both have an address or a number, and none of a kind is the same.
fn differs(person: &Person, student: &Known) -> bool {
    let own = person.ids.iter().filter(|id| is_own(id.kind));
    let mut compared = own.filter_map(|id| {
        let mut same_kind = student
            .ids
            .iter()
            .filter(|(other, _)| other.kind == id.kind);
        same_kind.next()?;
        Some(student.ids.iter().all(|(other, _)| other != id))
    });
    compared.any(|differs| differs)
}

/// "`1001` and `ada@example.org`".
fn ids(person: &Person) -> String {
    let own = person.ids.iter().filter(|id| is_own(id.kind));
    let own: Vec<String> = own.map(|id| format!("`{id}`")).collect();
    own.join(" and ")
}

/// "Ada Example by `1001`".
fn described(person: &Person, student: &Known) -> String {
    let shared = student.ids.iter().filter(|(id, _)| person.ids.contains(id));
    let shared: Vec<String> = shared.map(|(id, _)| format!("`{id}`")).collect();
    format!("{} with the id {}", student.name, shared.join(" and "))
}

fn renamed(person: &Person, student: &Known) -> String {
    format!(
        "the gradebook has {}, but the roster now gives that id to {}; correct the roster, or add --trust-roster \
         if this is the same person with another name",
        described(person, student),
        person.name
    )
}

#[cfg(test)]
mod tests;
