//! Looks up a student by an id or a name that an instructor has typed.

use std::collections::HashMap;

use platforms::person::IdKind;

use crate::error::GradebookError;
use crate::people::Student;
use crate::store::Gradebook;

/// The ways to refer to a student, in the order in which they are tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Lookup {
    Id,
    FormerId,
    Name,
    Participant,
}

/// A case-insensitive index of students by their ids and names.
#[derive(Debug)]
pub struct Directory<'a>(HashMap<(Lookup, String), Vec<&'a Student>>);

impl<'a> Directory<'a> {
    /// Indexes `students`.
    #[must_use]
    pub fn new(students: &'a [Student]) -> Self {
        let mut directory: HashMap<_, Vec<&Student>> = HashMap::new();
        for student in students {
            let mut add = |lookup, text: &str| {
                let found = directory.entry((lookup, text.to_lowercase())).or_default();
                if found.last().is_none_or(|last| last.key != student.key) {
                    found.push(student);
                }
            };
            for id in &student.person.ids {
                add(Lookup::Id, &id.text);
                if id.kind == IdKind::MoodleParticipant {
                    add(Lookup::Participant, &id.text);
                }
            }
            for id in &student.former {
                add(Lookup::FormerId, &id.text);
            }
            add(Lookup::Name, student.person.name.trim());
        }
        Self(directory)
    }

    /// Finds a student by any of their ids, or by a unique name.
    ///
    /// # Errors
    ///
    /// No student has the id, or several do.
    pub fn find(&self, id: &str) -> Result<&'a Student, GradebookError> {
        let wanted = id.trim().to_lowercase();
        // Moodle's worksheet says `Participant 53`, with the first word translated.
        let number = wanted.rsplit(' ').next().unwrap_or_default();
        let lookups =
            [Lookup::Id, Lookup::FormerId, Lookup::Name].map(|lookup| (lookup, wanted.clone()));
        let mut lookups = lookups
            .into_iter()
            .chain([(Lookup::Participant, number.to_owned())]);
        match lookups
            .find_map(|lookup| self.0.get(&lookup))
            .map(Vec::as_slice)
        {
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
    /// # Errors
    ///
    /// No student has the id, or several do.
    pub fn student(&self, id: &str) -> Result<Student, GradebookError> {
        Directory::new(&self.students()?).find(id).cloned()
    }
}
