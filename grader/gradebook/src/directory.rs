//! Finds the student whom an instructor means.

use std::collections::HashMap;

use platforms::person::IdKind;

use crate::error::GradebookError;
use crate::people::Student;
use crate::store::Gradebook;

/// How a text names a student. The first way that fits any student decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Way {
    Id,
    FormerId,
    Name,
    Participant,
}

/// Students by all that they can be called, in small letters.
#[derive(Debug)]
pub struct Directory<'a>(HashMap<(Way, String), Vec<&'a Student>>);

impl<'a> Directory<'a> {
    /// A directory of `students`.
    #[must_use]
    pub fn new(students: &'a [Student]) -> Self {
        let mut directory: HashMap<_, Vec<&Student>> = HashMap::new();
        for student in students {
            let mut add = |way, text: &str| {
                let found = directory.entry((way, text.to_lowercase())).or_default();
                if found.last().is_none_or(|last| last.key != student.key) {
                    found.push(student);
                }
            };
            for id in &student.person.ids {
                add(Way::Id, &id.text);
                if id.kind == IdKind::MoodleParticipant {
                    add(Way::Participant, &id.text);
                }
            }
            for id in &student.former {
                add(Way::FormerId, &id.text);
            }
            add(Way::Name, student.person.name.trim());
        }
        Self(directory)
    }

    /// The student with this id of any kind, or with this name if only one has it.
    ///
    /// # Errors
    ///
    /// No student has the id, or several do.
    pub fn find(&self, id: &str) -> Result<&'a Student, GradebookError> {
        let wanted = id.trim().to_lowercase();
        // Moodle's worksheet has `Participant 53`, in the words of its language.
        let number = wanted.rsplit(' ').next().unwrap_or_default();
        let ways = [Way::Id, Way::FormerId, Way::Name].map(|way| (way, wanted.clone()));
        let mut ways = ways
            .into_iter()
            .chain([(Way::Participant, number.to_owned())]);
        match ways.find_map(|way| self.0.get(&way)).map(Vec::as_slice) {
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
    /// The student whom an instructor means by `id`: an id of any kind, or a name that only one has.
    ///
    /// # Errors
    ///
    /// No student has the id, or several do.
    pub fn student(&self, id: &str) -> Result<Student, GradebookError> {
        Directory::new(&self.students()?).find(id).cloned()
    }
}
