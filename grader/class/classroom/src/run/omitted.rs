//! Puts back the students whom a roster omits, because being missing from one does not end a student's
//! term.

use std::collections::{BTreeMap, BTreeSet};

use course::Exercise;
use gradebook::{Directory, Enrolment, Gradebook, GradebookError, Student, StudentKey};
use platforms::download::Download;
use platforms::person::{IdKind, Person};
use platforms::roster::{Attribution, Enrolled, Roster, Unclear, attribute};

use crate::intake::Keys;
use crate::ungraded;

/// The students to whom a roster gives the same group, folder and repository.
pub(super) struct Team<'a> {
    pub(super) members: BTreeSet<StudentKey>,
    /// The row of one of them.
    row: &'a Enrolled,
}

impl Team<'_> {
    /// Returns whether this is the team of an earlier `enrolment`, or what is left of it. Its name
    /// alone does not show that, because two sections may use the same names.
    fn continues(&self, enrolment: &Enrolment) -> bool {
        enrolment.group == self.row.group && self.members.is_subset(&enrolment.team)
    }

    /// Returns the row that the roster would have for a `student` in this team.
    fn row_for(&self, student: &Student) -> Enrolled {
        let folder = self.row.person.id(IdKind::Folder);
        let ids = student.person.lasting_ids().chain(folder);
        Enrolled {
            person: Person {
                name: student.person.name.clone(),
                ids: ids.cloned().collect(),
            },
            ..self.row.clone()
        }
    }
}

/// Returns the teams on a `roster`, except those with a member who is not in the gradebook.
pub(super) fn teams<'a>(roster: &'a Roster, keys: &Keys<'_>) -> Vec<Team<'a>> {
    let mut by_name: BTreeMap<_, Vec<&Enrolled>> = BTreeMap::new();
    for row in roster.people.iter().filter(|row| row.group.is_some()) {
        let name = (&row.group, row.person.id(IdKind::Folder), &row.repository);
        by_name.entry(name).or_default().push(row);
    }
    let teams = by_name.into_values().filter_map(|rows| {
        let members = rows.iter().map(|row| keys.find(&row.person));
        Some(Team {
            members: members.collect::<Option<_>>()?,
            row: rows[0],
        })
    });
    teams.collect()
}

/// Matches the submissions with the `roster`, and with the students whom it omits.
pub(super) fn attribute_with_known(
    download: &Download,
    roster: Option<&Roster>,
    exercises: &[Exercise],
    gradebook: &Gradebook,
) -> Result<Attribution, GradebookError> {
    let found = attribute(download.clone(), roster);
    let Some(roster) = roster else {
        return Ok(found);
    };
    let students = gradebook.students()?;
    let keys = Keys::new(&students);
    let rows = roster.people.iter();
    let listed: BTreeSet<StudentKey> = rows.filter_map(|row| keys.find(&row.person)).collect();
    let omitted: Vec<&Student> = students
        .iter()
        .filter(|it| it.is_named() && !listed.contains(&it.key))
        .collect();

    // A submission that the roster cannot explain goes to the students who are known as its authors.
    let directory = Directory::new(&students);
    let mut authors = BTreeMap::new();
    for Unclear { hand_in, .. } in found.unclear.iter().filter(|it| !it.has_known_authors) {
        authors.extend(ungraded::find_author(hand_in, &directory).map(|it| (it.key, None)));
        for exercise in exercises {
            authors.extend(gradebook.owners(&exercise.name, &hand_in.label)?);
        }
    }

    // A roster that only shortens a team leaves it as it was, also in an exercise that has been
    // added to the same download.
    let teams = teams(roster, &keys);
    let enrolments = exercises.iter().map(|it| gradebook.enrolments(&it.name));
    let enrolments: Vec<_> = enrolments.collect::<Result<_, _>>()?;
    let was_in = |team: &Team<'_>, student| {
        let own = enrolments.iter().filter_map(|all| all.get(&student));
        let mut in_groups = own.filter(|it| it.group.is_some()).peekable();
        in_groups.peek().is_some() && in_groups.all(|it| team.continues(it))
    };

    let mut completed = roster.clone();
    for student in omitted {
        if let Some(group) = authors.remove(&student.key) {
            completed.people.push(Enrolled {
                person: student.person.clone(),
                group,
                ..Enrolled::default()
            });
        } else if let Some(team) = teams.iter().find(|team| was_in(team, student.key)) {
            completed.people.push(team.row_for(student));
        }
    }
    if completed.people.len() == roster.people.len() {
        return Ok(found);
    }
    Ok(attribute(download.clone(), Some(&completed)))
}
