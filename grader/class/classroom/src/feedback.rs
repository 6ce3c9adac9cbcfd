//! Writes the students' feedback: a Markdown file and an HTML page for each submission.

mod earlier;
mod edits;
mod part;
mod stamp;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use gradebook::{Gradebook, GradebookError, StudentKey};
use platforms::download::{HandIn, Platform};
use platforms::feedback::{Feedback, FeedbackError, Layout, Writer, address};
use platforms::note::Note;
use platforms::person::Person;
use platforms::table::Table;

use self::earlier::Earlier;
use self::edits::Edits;
use self::part::{Part, markdown, page};
use self::stamp::Audience;
use crate::doubt::Kind;
use crate::people::{display_name, key};
use crate::results::{Entry, Standings};
use crate::run::Run;

const MARKDOWN: &str = "feedback.md";
const PAGE: &str = "feedback.html";
/// A larger file cannot be feedback that we wrote.
const MAX_FILE_MB: u64 = 32;

/// An error in writing the feedback.
#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    /// The gradebook cannot be read.
    #[error(transparent)]
    Gradebook(#[from] GradebookError),
    /// A file cannot be written.
    #[error(transparent)]
    Feedback(#[from] FeedbackError),
}

/// The standings of one exercise, indexed by student.
struct ByStudent<'a> {
    standings: &'a Standings,
    entries: BTreeMap<StudentKey, &'a Entry>,
}

impl<'a> ByStudent<'a> {
    fn new(standings: &'a Standings) -> Self {
        let entries = standings.entries.iter();
        Self {
            standings,
            entries: entries.map(|entry| (entry.student.key, entry)).collect(),
        }
    }
}

/// Writes all feedback to the folder or zip `to`, loading only one submission's verdicts at a time.
pub(crate) fn write(
    run: &Run,
    standings: &[&Standings],
    gradebook: &Gradebook,
    lists: &[impl AsRef<Path>],
    to: &Path,
) -> Result<Vec<Note>, ReportError> {
    let layout = layout(run.platform);
    let by_student: Vec<ByStudent<'_>> = standings.iter().copied().map(ByStudent::new).collect();
    let is_zip = to
        .extension()
        .is_some_and(|end| end.eq_ignore_ascii_case("zip"));
    let (mut writer, mut edits) = if is_zip {
        (Writer::zip(layout, to)?, Edits::in_zip(to))
    } else {
        (Writer::folder(layout, to), Edits::in_folder(to))
    };
    let mut in_folder = (!is_zip).then(|| Earlier::find(to, layout));
    let unwritable = |cause| FeedbackError {
        path: to.to_owned(),
        cause,
    };
    // A team may get several items, none of which replaces another.
    let mut add = |items: Vec<Feedback>, audience: &Audience| {
        if let Some(earlier) = &mut in_folder {
            let prefixes: Vec<String> = items.iter().filter_map(|it| it.prefix(layout)).collect();
            earlier.remove_replaced(&prefixes, audience);
        }
        items.into_iter().try_for_each(|mut item| {
            if let Some(prefix) = item.prefix(layout) {
                let checksum = stamp::add(&mut item, &prefix, audience);
                edits
                    .save(&mut item, &prefix, &checksum)
                    .map_err(unwritable)?;
            }
            writer.add(&item)
        })
    };

    let mut notes = Vec::new();
    // Write the feedback for each submission. Items without a Moodle folder are held back until the
    // worksheet has supplied one.
    let mut held_back = Vec::new();
    let mut audiences = Vec::new();
    let mut differing = Vec::new();
    for (upload, owners) in run.hand_ins.iter().zip(&run.owners) {
        let mut parts_by_member = Vec::new();
        for &owner in owners {
            let parts = parts(&by_student, gradebook, owner, Some(&upload.label))?;
            if !parts.is_empty() {
                parts_by_member.push(parts);
            }
        }
        let audience = audience(parts_by_member.iter().flatten());
        let mut items = for_members(upload, layout, &parts_by_member, &mut differing);
        for item in items.extract_if(.., |it| layout == Layout::Moodle && !it.has_moodle_folder()) {
            held_back.push(item);
            audiences.push(audience.clone());
        }
        add(items, &audience)?;
    }

    let present: BTreeSet<StudentKey> = run.owners.iter().flatten().copied().collect();
    // A student gets feedback on a correction, or on a submission that could not be attributed for
    // certain, even if nothing of theirs was graded in this download.
    let entries = standings.iter().flat_map(|it| it.current());
    let others: BTreeMap<StudentKey, &Person> = entries
        .filter(|entry| entry.calculation.correction().is_some() || awaits_verdict(entry))
        .map(|entry| (entry.student.key, &entry.student.person))
        .collect();
    // In a team assignment, Moodle would take a student's number for a team's, and deliver the file
    // to the wrong people.
    let is_team_work = run.hand_ins.iter().any(|upload| upload.group.is_some());
    let mut without_folder = Vec::new();
    for (key, person) in others {
        if present.contains(&key) {
            continue;
        }
        if layout == Layout::Moodle && is_team_work {
            without_folder.push(display_name(person));
        } else {
            let parts = parts(&by_student, gradebook, key, None)?;
            audiences.push(audience(&parts));
            held_back.push(Feedback {
                person: person.clone(),
                label: name_or_id(person),
                files: files(&parts),
            });
        }
    }

    let text = "These students have no graded submission, and get no feedback file because \
                Moodle gives files only to whole teams; any correction is in the grading worksheet";
    Note::add(&mut notes, text, without_folder);
    let text = if layout == Layout::Plain {
        "The shared feedback of these students leaves out a grade, because their group's members have \
         different ones; send each of them the folder with their own name"
    } else {
        "The feedback files of these students show no grade, because a group shares its files and its \
         members' grades differ; the grades are in the grading worksheet"
    };
    Note::add(&mut notes, text, differing);

    // Address and write the items that were held back.
    if layout == Layout::Moodle {
        let mut worksheets = lists
            .iter()
            .filter_map(|list| Table::read(list.as_ref()).ok());
        // Only a worksheet has participant numbers, so the other rosters fail here.
        let addressed = worksheets.find_map(|list| address(&mut held_back, &list).ok());
        notes.extend(addressed.into_iter().flatten());
    }
    for (item, audience) in held_back.into_iter().zip(&audiences) {
        add(vec![item], audience)?;
    }
    notes.extend(in_folder.into_iter().flat_map(Earlier::notes));
    notes.extend(edits.finish().map_err(unwritable)?);
    notes.extend(writer.finish()?);
    Ok(notes)
}

fn audience<'a>(parts: impl IntoIterator<Item = &'a Part<'a>>) -> Audience {
    let readers = parts.into_iter();
    let readers = readers.map(|part| (part.standings.exercise.name.as_str(), &part.entry.student));
    Audience::new(&readers.collect::<Vec<_>>())
}

fn layout(platform: Platform) -> Layout {
    match platform {
        Platform::Moodle => Layout::Moodle,
        Platform::Canvas => Layout::Canvas,
        Platform::Ilias => Layout::Ilias,
        _ => Layout::Plain,
    }
}

/// Returns whether a student has submitted something that has no verdict.
fn awaits_verdict(entry: &Entry) -> bool {
    entry.open_because().any(|kind| {
        matches!(
            kind,
            Kind::NoVerdict | Kind::UnreadPush | Kind::OtherVersion
        )
    })
}

/// Collects a student's feedback on the submission `label`, or on what else they have if there is no
/// submission.
fn parts<'a>(
    exercises: &[ByStudent<'a>],
    gradebook: &Gradebook,
    student: StudentKey,
    label: Option<&str>,
) -> Result<Vec<Part<'a>>, GradebookError> {
    let mut parts = Vec::new();
    for exercise in exercises {
        let Some(&entry) = exercise.entries.get(&student) else {
            continue;
        };
        // A student with several submissions in one download gets feedback on the latest.
        let has_feedback = match entry.standing().zip(label) {
            Some((standing, label)) => standing.latest.verdict.submission == label,
            None => entry.calculation.correction().is_some(),
        };
        if has_feedback || awaits_verdict(entry) {
            parts.push(Part::new(exercise.standings, entry, gradebook)?);
        }
    }
    Ok(parts)
}

/// Returns the feedback for a submission's members. Their shared files omit any grade that
/// differs among them, and they are then added to `differing`.
fn for_members(
    upload: &HandIn,
    layout: Layout,
    parts_by_member: &[Vec<Part<'_>>],
    differing: &mut Vec<String>,
) -> Vec<Feedback> {
    let written = parts_by_member.iter().map(|parts| files(parts));
    let written: Vec<_> = written.collect();
    let Some((first, others)) = written.split_first() else {
        return Vec::new();
    };
    let people = parts_by_member
        .iter()
        .map(|parts| &parts[0].entry.student.person);
    let people: Vec<&Person> = people.collect();
    let for_all = |files: &Vec<(String, Vec<u8>)>| {
        people
            .iter()
            .map(|person| Feedback::on(upload, person, layout, files.clone()))
            .collect()
    };
    // A member without feedback of their own can still read a shared folder.
    let is_for_all = parts_by_member.len() >= upload.members.len();
    if is_for_all && others.iter().all(|other| other == first) {
        return for_all(first);
    }
    let shared = parts_by_member[0].iter().map(|part| {
        let is_same =
            |other: &&Part<'_>| other.standings.exercise.name == part.standings.exercise.name;
        let mut others: Vec<_> = parts_by_member[1..]
            .iter()
            .map(|it| it.iter().find(is_same))
            .collect();
        others.extend((!is_for_all).then_some(None));
        part.shared_with(&others)
    });
    let shared: Vec<Part<'_>> = shared.collect();
    if !shared.iter().all(Part::shows_grade) {
        differing.extend(people.iter().map(|person| display_name(person)));
    }

    let mut all: Vec<Feedback> = for_all(&files(&shared));
    if layout == Layout::Plain {
        // The team's folder keeps its name, and each member gets one of their own beside it.
        all.extend(people.iter().zip(&written).map(|(person, files)| {
            let mut feedback = Feedback::on(upload, person, layout, files.clone());
            feedback.label = member_label(&feedback.label, person);
            feedback
        }));
    }
    all
}

/// The folder of one member of a group whose grades differ.
fn member_label(label: &str, member: &Person) -> String {
    format!("{label} ({})", name_or_id(member))
}

fn name_or_id(person: &Person) -> String {
    match person.name.as_str() {
        "" => key(person),
        name => name.to_owned(),
    }
}

fn files(parts: &[Part<'_>]) -> Vec<(String, Vec<u8>)> {
    vec![
        (MARKDOWN.to_owned(), markdown(parts).into_bytes()),
        (PAGE.to_owned(), page(parts).into_string().into_bytes()),
    ]
}
