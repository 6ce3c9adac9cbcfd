//! Builds the paths at which each platform expects a student's feedback.

use super::{Feedback, Layout};
use crate::names::is_number;
use crate::note::is_printable;
use crate::person::IdKind;

/// The limit on a name, in bytes. File systems allow 255, but platforms add to the name.
const MAX_NAME_LEN: usize = 150;

/// The text between the owner and the plugin in Moodle's folder names. We end those names with `_`,
/// which versions before 4.1 require and later ones accept.
pub(super) const SUBMISSION: &str = "_assignsubmission_";

/// Returns the prefix for a student's files, or explains why the platform could not identify them.
pub(super) fn prefix(layout: Layout, feedback: &Feedback) -> Result<String, &'static str> {
    let label = &feedback.label;
    match layout {
        Layout::Moodle if label.contains(SUBMISSION) => {
            // As in the download: the number is the student's or, since 4.1, the group's.
            let owner = label.split(SUBMISSION).next().unwrap_or_default();
            let number = owner.rsplit_once('_').filter(|(_, id)| is_number(id));
            number.ok_or(
                "These students were left out, because Moodle accepts no feedback files for \
                 students without a group; their comments are in the grading worksheet",
            )?;
            Ok(format!("{}{SUBMISSION}file_/", sanitize(owner)))
        }
        Layout::Moodle => {
            let id = feedback
                .person
                .id(IdKind::MoodleParticipant)
                .filter(|id| is_number(&id.text));
            let id = id.ok_or(
                "These students were left out, because they have no participant number; pass the \
                 grading worksheet, which has these numbers, with --roster",
            )?;
            // Moodle reads the number from after the first `_`, so the name must not contain one.
            let name = sanitize(&feedback.person.name).replace('_', " ");
            Ok(format!("{name}_{id}{SUBMISSION}file_/"))
        }
        Layout::Canvas => {
            let mut numbers = label
                .split('_')
                .enumerate()
                .filter(|(_, part)| is_number(part));
            // An anonymous student has a code in place of the first number.
            let wanted = usize::from(!is_anonymous(label));
            let (last, _) = numbers.nth(wanted).ok_or(
                "These students were left out, because their file names lack Canvas's user and \
                 file numbers; attach the feedback in Canvas by hand",
            )?;
            let kept: Vec<&str> = label.split('_').take(last + 1).collect();
            Ok(sanitize(&kept.join("_")) + "_")
        }
        Layout::Ilias => {
            let folder = label.rsplit('/').next().unwrap_or_default();
            let id = folder.rsplit_once('_').filter(|(_, id)| is_number(id));
            id.ok_or(
                "These students were left out, because their folder names do not end in an \
                ILIAS user number; attach the feedback in ILIAS by hand",
            )?;
            Ok(format!("multi_feedback/{}/", sanitize(folder)))
        }
        Layout::Plain => Ok(sanitize(label) + "/"),
    }
}

/// Checks for an anonymous Canvas file name, such as `anon_Ab12X_99017_lib.rs`.
fn is_anonymous(name: &str) -> bool {
    let name = name.trim_prefix("LATE_");
    let code = name
        .strip_prefix("anon_")
        .and_then(|rest| rest.split('_').next());
    code.is_some_and(|code| !is_number(code))
}

/// Turns `text` into a file name that is valid on every system. Leading dots and tildes are
/// removed, because Moodle ignores such files.
pub(super) fn sanitize(text: &str) -> String {
    let is_special = |char: char| !is_printable(char) || "/\\:*?\"<>|".contains(char);
    let mut name = text.replace(is_special, " ");
    let end = (0..=MAX_NAME_LEN.min(name.len()))
        .rev()
        .find(|&end| name.is_char_boundary(end));
    name.truncate(end.unwrap_or_default());
    let name = name
        .trim_matches([' ', '.'])
        .trim_start_matches(['.', '~', ' ']);

    let stem = name
        .split('.')
        .next()
        .unwrap_or_default()
        .trim_end()
        .to_ascii_lowercase();
    let port = stem.strip_prefix("com").or(stem.strip_prefix("lpt"));
    let is_device = matches!(&*stem, "con" | "prn" | "aux" | "nul")
        || port.is_some_and(|port| port.len() == 1 && is_number(port));
    match name {
        "" => "unnamed".to_owned(),
        // Windows reserves the names of devices.
        _ if is_device => format!("-{name}"),
        _ => name.to_owned(),
    }
}
