//! Writes the students' feedback: a Markdown file and an HTML page for each submission.

mod earlier;
mod edits;
mod stamp;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use gradebook::{Attempt, Standing, Student, StudentKey};
use maud::{DOCTYPE, Markup, PreEscaped, html};
use platforms::download::{HandIn, Platform};
use platforms::feedback::{Feedback, FeedbackError, Layout, Writer, address};
use platforms::note::Note;
use platforms::person::Person;
use platforms::table::Table;
use verdict::report::{self, html};
use verdict::score::Verdict;

use self::earlier::Earlier;
use self::edits::Edits;
use self::stamp::Audience;
use crate::doubt::Kind;
use crate::explanation::{self, Line};
use crate::people::{display_name, key};
use crate::run::Run;
use crate::standings::{Absent, Entry, Standings};

const MARKDOWN: &str = "feedback.md";
const PAGE: &str = "feedback.html";
/// A larger file cannot be feedback that we wrote.
const MAX_FILE_MB: u64 = 32;

/// The part of a student's feedback that covers one exercise.
enum Part<'a> {
    /// The results of the tests.
    Tested(&'a Standings, Box<Entry>),
    /// A correction without a submission.
    Corrected(&'a Standings, &'a Absent),
}

/// The standings of one exercise, indexed by student.
struct ByStudent<'a> {
    standings: &'a Standings,
    entries: BTreeMap<StudentKey, &'a Entry>,
    absent: BTreeMap<StudentKey, &'a Absent>,
}

impl<'a> ByStudent<'a> {
    fn new(standings: &'a Standings) -> Self {
        let entries = standings.entries.iter();
        let absent = standings.absent.iter();
        Self {
            standings,
            entries: entries.map(|entry| (entry.student.key, entry)).collect(),
            absent: absent.map(|absent| (absent.student.key, absent)).collect(),
        }
    }
}

/// A function that loads an entry's full verdicts.
type LoadDetails<'a, E> = &'a dyn Fn(&Standings, &Entry) -> Result<Entry, E>;

/// The readers of a feedback file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    Student,
    /// All members of a group who have the same grade, but for different reasons.
    GroupWithOneGrade,
    /// All members of a group with different grades.
    Group,
}

/// Writes all feedback to the folder or zip `to`, loading only one submission's verdicts at a time.
pub(crate) fn write<E: From<FeedbackError>>(
    run: &Run,
    standings: &[Standings],
    load_details: LoadDetails<'_, E>,
    lists: &[impl AsRef<Path>],
    to: &Path,
) -> Result<Vec<Note>, E> {
    let layout = layout(run.platform);
    let by_student: Vec<ByStudent<'_>> = standings.iter().map(ByStudent::new).collect();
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
    let mut add = |mut item: Feedback, audience: &Audience| {
        if let Some(prefix) = item.prefix(layout) {
            let checksum = stamp::add(&mut item, &prefix, audience);
            edits
                .save(&mut item, &prefix, &checksum)
                .map_err(unwritable)?;
            if let Some(earlier) = &mut in_folder {
                earlier.remove_replaced(&prefix, audience);
            }
        }
        writer.add(&item)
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
            let parts = parts(&by_student, load_details, owner, Some(&upload.label))?;
            if !parts.is_empty() {
                parts_by_member.push(parts);
            }
        }
        let audience = audience(parts_by_member.iter().flatten());
        for item in for_members(upload, layout, &parts_by_member, &mut differing) {
            if layout == Layout::Moodle && !item.has_moodle_folder() {
                held_back.push(item);
                audiences.push(audience.clone());
            } else {
                add(item, &audience)?;
            }
        }
    }

    let present: BTreeSet<StudentKey> = run.owners.iter().flatten().copied().collect();
    // A student with a correction gets feedback even without a submission in this download.
    let corrections = standings.iter().flat_map(Standings::corrections);
    let corrected: BTreeMap<StudentKey, &Person> = corrections
        .map(|(student, _)| (student.key, &student.person))
        .collect();
    // In a team assignment, Moodle would take a student's number for a team's, and deliver the file
    // to the wrong people.
    let is_team_work = run.hand_ins.iter().any(|upload| upload.group.is_some());
    let mut without_folder = Vec::new();
    for (key, person) in corrected {
        if present.contains(&key) {
            continue;
        }
        if layout == Layout::Moodle && is_team_work {
            without_folder.push(display_name(person));
        } else {
            let parts = parts(&by_student, load_details, key, None)?;
            audiences.push(audience(&parts));
            held_back.push(Feedback {
                person: person.clone(),
                label: name_or_id(person),
                files: files(&parts, Reader::Student),
            });
        }
    }

    let text = "These students have a correction but no submission, and get no feedback file \
                because Moodle gives files only to whole teams; their comments are in the \
                grading worksheet";
    Note::add(&mut notes, text, without_folder);
    let text = "The feedback files of these students show no grade, because a group shares its \
                files and its members' grades differ; the grades are in the grading worksheet";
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
        add(item, audience)?;
    }
    notes.extend(in_folder.into_iter().flat_map(Earlier::notes));
    notes.extend(edits.finish().map_err(unwritable)?);
    notes.extend(writer.finish()?);
    Ok(notes)
}

fn audience<'a>(parts: impl IntoIterator<Item = &'a Part<'a>>) -> Audience {
    let readers = parts.into_iter();
    let readers = readers.map(|part| (part.standings().exercise.name.as_str(), part.student()));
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

/// Collects a student's feedback on the submission `label`, or on their corrections if there is no
/// submission.
fn parts<'a, E>(
    exercises: &[ByStudent<'a>],
    load_details: LoadDetails<'_, E>,
    student: StudentKey,
    label: Option<&str>,
) -> Result<Vec<Part<'a>>, E> {
    let mut parts = Vec::new();
    for exercise in exercises {
        let standings = exercise.standings;
        let tested = exercise.entries.get(&student).filter(|entry| match label {
            Some(label) => entry.standing.latest.verdict.submission == label,
            None => entry.standing.correction.is_some(),
        });
        if let Some(entry) = tested {
            parts.push(Part::Tested(
                standings,
                Box::new(load_details(standings, entry)?),
            ));
        } else if let Some(absent) = exercise.absent.get(&student)
            && absent.correction.is_some()
        {
            parts.push(Part::Corrected(standings, absent));
        }
    }
    Ok(parts)
}

/// Returns the feedback for a submission's members. If their grades differ but the platform makes
/// them share files, the grades are omitted and the members are added to `differing`.
fn for_members(
    upload: &HandIn,
    layout: Layout,
    parts_by_member: &[Vec<Part<'_>>],
    differing: &mut Vec<String>,
) -> Vec<Feedback> {
    let written = parts_by_member
        .iter()
        .map(|parts| files(parts, Reader::Student));
    let written: Vec<_> = written.collect();
    let Some((first, others)) = written.split_first() else {
        return Vec::new();
    };
    let people = parts_by_member
        .iter()
        .map(|parts| &parts[0].student().person);
    let people: Vec<&Person> = people.collect();
    let for_all = |files: &Vec<(String, Vec<u8>)>| {
        people
            .iter()
            .map(|person| Feedback::on(upload, person, layout, files.clone()))
            .collect()
    };
    // A member without feedback of their own can still read a shared folder.
    let is_for_all = layout == Layout::Plain || parts_by_member.len() >= upload.members.len();
    if is_for_all && others.iter().all(|other| other == first) {
        return for_all(first);
    }
    if layout == Layout::Plain {
        let each = people.iter().zip(&written).map(|(person, files)| {
            let mut feedback = Feedback::on(upload, person, layout, files.clone());
            feedback.label = member_label(&feedback.label, person);
            feedback
        });
        return each.collect();
    }
    let grades = |parts: &[Part<'_>]| parts.iter().map(Part::grade).collect::<Vec<_>>();
    let first = &parts_by_member[0];
    if is_for_all && parts_by_member.iter().all(|it| grades(it) == grades(first)) {
        return for_all(&files(first, Reader::GroupWithOneGrade));
    }
    differing.extend(people.iter().map(|person| display_name(person)));
    for_all(&files(first, Reader::Group))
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

fn files(parts: &[Part<'_>], reader: Reader) -> Vec<(String, Vec<u8>)> {
    vec![
        (MARKDOWN.to_owned(), markdown(parts, reader).into_bytes()),
        (
            PAGE.to_owned(),
            page(parts, reader).into_string().into_bytes(),
        ),
    ]
}

impl Part<'_> {
    fn standings(&self) -> &Standings {
        match self {
            Self::Tested(standings, _) | Self::Corrected(standings, _) => standings,
        }
    }

    fn student(&self) -> &Student {
        match self {
            Self::Tested(_, entry) => &entry.student,
            Self::Corrected(_, absent) => &absent.student,
        }
    }

    /// Returns the test results to show, each with its heading.
    fn reports(&self, reader: Reader) -> Vec<(String, &Verdict)> {
        let Self::Tested(_, entry) = self else {
            return Vec::new();
        };
        let Standing {
            attempt, latest, ..
        } = &entry.standing;
        if reader != Reader::Student {
            let heading = "Test results of your group's latest submission";
            return vec![(heading.to_owned(), &latest.verdict)];
        }
        if attempt.number == latest.number {
            return vec![("Test results".to_owned(), &attempt.verdict)];
        }
        let heading = |attempt: &Attempt, role| {
            format!("Test results of attempt {}, which {role}", attempt.number)
        };
        vec![
            (heading(attempt, "counts"), &attempt.verdict),
            (heading(latest, "does not count"), &latest.verdict),
        ]
    }

    /// Returns why the student's points are open, if they are.
    fn doubt(&self) -> Option<Kind> {
        self.standings().open.get(&self.student().key).copied()
    }

    /// Returns the grade on the platform's scale, as in "17.5 of 20 points: passed", and the CSS
    /// class for its colour.
    fn grade(&self) -> (String, &'static str) {
        if let Some(doubt) = self.doubt() {
            return (format!("not final yet, because {}", doubt.reason()), "half");
        }
        let (grade, passed) = match self {
            Self::Tested(_, entry) => (entry.grade, entry.standing.passed),
            Self::Corrected(_, absent) => (absent.grade.unwrap_or_default(), absent.passed),
        };
        let (passed, colour) = if passed {
            ("passed", "good")
        } else {
            ("not passed", "bad")
        };
        let maximum = self.standings().scale.maximum;
        (format!("{grade} of {maximum} points: {passed}"), colour)
    }

    /// Explains the grade. While it is open, only the facts that no decision can change are shown.
    fn calculation(&self, reader: Reader) -> Vec<Line> {
        match self {
            Self::Tested(_, entry) if reader != Reader::Student => {
                vec![explanation::tests(&entry.standing.latest)]
            }
            Self::Tested(standings, entry) if self.doubt().is_some() => {
                let mut lines = explanation::submission(standings, &entry.standing);
                lines.push(explanation::tests(&entry.standing.attempt));
                lines
            }
            Self::Tested(standings, entry) => explanation::of_entry(standings, entry),
            Self::Corrected(..) if reader != Reader::Student || self.doubt().is_some() => {
                Vec::new()
            }
            Self::Corrected(_, absent) => absent
                .correction
                .iter()
                .map(explanation::of_correction)
                .collect(),
        }
    }
}

fn markdown(parts: &[Part<'_>], reader: Reader) -> String {
    let mut blocks = Vec::new();
    for part in parts {
        let spec = &part.standings().exercise.spec;
        let title = report::markdown_text(&format!("{} {}", spec.id, spec.title));
        if parts.len() > 1 {
            blocks.push(format!("# {title}"));
        }
        if reader != Reader::Group {
            blocks.push(format!("**Your grade: {}.**", part.grade().0));
        }
        let calculation = part.calculation(reader);
        if !calculation.is_empty() {
            blocks.push(explanation::markdown(&title, &calculation));
        }
        for (heading, verdict) in part.reports(reader) {
            blocks.push(format!("## {heading}"));
            blocks.push(report::markdown_details(verdict));
        }
    }
    blocks.join("\n\n") + "\n"
}

fn page(parts: &[Part<'_>], reader: Reader) -> Markup {
    let title = match parts {
        [part] => part.standings().exercise.spec.title.as_str(),
        _ => "Your grades",
    };
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy"
                    content="default-src 'none'; img-src data:; style-src 'unsafe-inline'";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                style { (PreEscaped([html::STYLE, html::PAGE, explanation::STYLE].concat())) }
            }
            body {
                main {
                    h1 { (title) }
                    @if let [part] = parts {
                        (section(part, reader))
                    } @else {
                        @for part in parts {
                            section {
                                h2 { (part.standings().exercise.spec.title) }
                                (section(part, reader))
                            }
                        }
                    }
                }
            }
        }
    }
}

fn section(part: &Part<'_>, reader: Reader) -> Markup {
    let (grade, colour) = part.grade();
    html! {
        @if reader != Reader::Group { p.grade.(colour) { "Your grade: " (grade) "." } }
        (explanation::table(&part.calculation(reader)))
        @for (heading, verdict) in part.reports(reader) {
            h2 { (heading) }
            (PreEscaped(html::details(verdict, 3)))
        }
    }
}
