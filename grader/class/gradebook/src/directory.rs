//! Looks up a student by an id or a name that an instructor has typed.

use std::collections::{HashMap, HashSet};

use platforms::person::{Id, IdKind};

use crate::error::GradebookError;
use crate::identity::Student;
use crate::store::Gradebook;

/// Parts of the usual words for a group. They identify a group that has not submitted anything yet.
const GROUP_WORDS: [&str; 6] = ["team", "group", "grup", "groep", "equip", "équip"];

/// The ways to refer to a student, in the order in which they are tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Lookup {
    Id,
    FormerId,
    Name,
    /// Moodle's identifier, such as `Participant 53`.
    Participant,
}

/// A case-insensitive index of students by their ids and names.
#[derive(Debug)]
pub struct Directory<'a> {
    students: HashMap<(Lookup, String), Vec<&'a Student>>,
    /// The names of groups, in lower case.
    groups: HashSet<String>,
}

impl<'a> Directory<'a> {
    /// Indexes `students`.
    pub fn new(students: &'a [Student]) -> Self {
        Self::with_groups(students, &[])
    }

    /// Indexes `students` for looking up names that may also mean one of the `groups`. The name of
    /// a group, such as `7`, is never taken for a participant number.
    pub fn with_groups(students: &'a [Student], groups: &[String]) -> Self {
        let groups: HashSet<_> = groups.iter().map(|group| group.to_lowercase()).collect();
        let is_shadowed =
            |id: &Id| id.kind == IdKind::MoodleParticipant && groups.contains(&id.text);
        let mut directory: HashMap<_, Vec<&Student>> = HashMap::new();
        for student in students {
            let mut add = |lookup, text: &str| {
                let found = directory.entry((lookup, text.to_lowercase())).or_default();
                if found.last().is_none_or(|last| last.key != student.key) {
                    found.push(student);
                }
            };
            for id in &student.person.ids {
                if !is_shadowed(id) {
                    add(Lookup::Id, &id.text);
                }
                if id.kind == IdKind::MoodleParticipant {
                    add(Lookup::Participant, &id.text);
                }
            }
            for id in &student.former {
                if !is_shadowed(id) {
                    add(Lookup::FormerId, &id.text);
                }
            }
            add(Lookup::Name, student.person.name.trim());
        }
        Self {
            students: directory,
            groups,
        }
    }

    /// Checks whether `name` is one of the groups that were passed to [`Self::with_groups`].
    pub fn is_group(&self, name: &str) -> bool {
        self.groups.contains(&name.trim().to_lowercase())
    }

    /// Finds a student by any of their ids, or by a unique name.
    ///
    /// Fails if no student has the id, or several do.
    pub fn find(&self, id: &str) -> Result<&'a Student, GradebookError> {
        let wanted = id.trim().to_lowercase();
        let get = |lookup, text: &str| self.students.get(&(lookup, text.to_owned()));
        // Moodle translates `Participant 53`, so the number may follow any word but a group's.
        let has_group_word = GROUP_WORDS.iter().any(|word| wanted.contains(word));
        let number = if has_group_word || self.is_group(id) {
            None
        } else {
            wanted.rsplit(' ').next()
        };
        let matches = get(Lookup::Id, &wanted)
            .or_else(|| get(Lookup::FormerId, &wanted))
            .or_else(|| get(Lookup::Name, &wanted))
            .or_else(|| get(Lookup::Participant, number?));
        match matches.map(Vec::as_slice) {
            None => Err(GradebookError::Unknown(id.to_owned())),
            Some([student]) => Ok(student),
            Some(several) => {
                let names = several.iter().map(|student| student.person.name.as_str());
                Err(GradebookError::Ambiguous {
                    id: id.to_owned(),
                    names: names.collect::<Vec<_>>().join(", "),
                })
            }
        }
    }
}

impl Gradebook {
    /// Finds a student by any of their ids, or by a unique name.
    ///
    /// Fails if no student has the id, or several do.
    pub fn student(&self, id: &str) -> Result<Student, GradebookError> {
        Directory::new(&self.students()?).find(id).cloned()
    }
}

#[cfg(test)]
mod tests {
    use platforms::person::{IdKind, Person};

    use super::{Directory, Student};

    fn student(key: i64, name: &str, id: (IdKind, &str)) -> Student {
        Student {
            key,
            person: Person::new(name, [id]),
            former: Vec::new(),
        }
    }

    #[test]
    fn a_group_hides_a_participant_number_but_no_other_id() {
        let students = [
            student(1, "", (IdKind::MoodleParticipant, "7")),
            student(2, "", (IdKind::StudentNumber, "7")),
        ];
        let directory = Directory::with_groups(&students, &["7".to_owned()]);
        assert_eq!(directory.find("7").unwrap().key, 2);
        assert_eq!(directory.find("Participant 7").unwrap().key, 1);
    }

    #[test]
    fn the_number_of_a_group_is_no_participant_number() {
        let students = [
            student(7, "Ada", (IdKind::MoodleParticipant, "7")),
            student(8, "Candidate 8", (IdKind::MoodleParticipant, "8")),
        ];
        let directory = Directory::with_groups(&students, &["Table 7".to_owned()]);
        for (name, expected) in [
            ("7", Some(7)),
            ("Participant 7", Some(7)),
            ("participante 7", Some(7)),
            ("Teilnehmer/in 7", Some(7)),
            ("Candidate 7", Some(7)),
            ("参加者 7", Some(7)),
            ("Candidate 8", Some(8)),
            ("Team 7", None),
            ("Teilnehmergruppe 7", None),
            ("Table 7", None),
        ] {
            let found = directory.find(name).ok().map(|student| student.key);
            assert_eq!(found, expected, "{name}");
        }
    }
}
