//! Where each platform looks for a person's feedback.

use super::{Feedback, Layout};
use crate::names::is_number;
use crate::note::is_seen;
use crate::person::IdKind;

/// The longest name of a file or folder, in bytes. Systems allow 255, and platforms add something.
const LONGEST: usize = 150;

/// What Moodle writes behind the owner of a folder. Versions before 4.1 want a `_` at its end, and later ones
/// take it.
pub(super) const SUBMISSION: &str = "_assignsubmission_";

/// What goes before the names of somebody's files, or why the platform could not say whose they are.
pub(super) fn prefix(layout: Layout, feedback: &Feedback) -> Result<String, &'static str> {
    let label = &feedback.label;
    match layout {
        Layout::Moodle if label.contains(SUBMISSION) => {
            // As in the download: the number is the student's or, since 4.1, the group's.
            let owner = label.split(SUBMISSION).next().unwrap_or_default();
            let number = owner.rsplit_once('_').filter(|(_, id)| is_number(id));
            number.ok_or(
                "These students were left out, because Moodle accepts no feedback files for students without a \
                 group; their comments are in the grading worksheet",
            )?;
            Ok(format!("{}{SUBMISSION}file_/", safe(owner)))
        }
        Layout::Moodle => {
            let id = feedback
                .person
                .id(IdKind::MoodleParticipant)
                .filter(|id| is_number(&id.text));
            let id = id.ok_or(
                "These students were left out, because they have no participant number; pass the grading \
                 worksheet, which has these numbers, with --roster",
            )?;
            // Moodle takes what stands behind the first `_` for the number.
            let name = safe(&feedback.person.name).replace('_', " ");
            Ok(format!("{name}_{id}{SUBMISSION}file_/"))
        }
        Layout::Canvas => {
            let numbers = label
                .split('_')
                .enumerate()
                .filter(|(_, part)| is_number(part));
            // An anonymous student has a code in place of the first number.
            let wanted = usize::from(!is_anonymous(label));
            let (last, _) = numbers.take(wanted + 1).nth(wanted).ok_or(
                "These students were left out, because their file names lack Canvas's user and file numbers; \
                 attach the feedback in Canvas by hand",
            )?;
            let kept: Vec<&str> = label.split('_').take(last + 1).collect();
            Ok(safe(&kept.join("_")) + "_")
        }
        Layout::Ilias => {
            let folder = label.rsplit('/').next().unwrap_or_default();
            let id = folder.rsplit_once('_').filter(|(_, id)| is_number(id));
            id.ok_or("These students were left out, because their folder names do not end in an ILIAS user \
                      number; attach the feedback in ILIAS by hand")?;
            Ok(format!("multi_feedback/{}/", safe(folder)))
        }
        Layout::Plain => Ok(safe(label) + "/"),
    }
}

/// Whether Canvas hides whose file this is: `anon_Ab12X_99017_lib.rs`.
fn is_anonymous(name: &str) -> bool {
    let name = name.strip_prefix("LATE_").unwrap_or(name);
    let code = name
        .strip_prefix("anon_")
        .and_then(|rest| rest.split('_').next());
    code.is_some_and(|code| !is_number(code))
}

/// A text as the name of one file or folder on every system. Moodle ignores files that begin with a dot or
/// a tilde.
pub(super) fn safe(text: &str) -> String {
    let is_special = |char: char| !is_seen(char) || "/\\:*?\"<>|".contains(char);
    let mut name = text.replace(is_special, " ");
    let end = (0..=LONGEST.min(name.len()))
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
    let is_device = matches!(&*stem, "con" | "prn" | "aux" | "nul")
        || matches!(stem.strip_prefix("com").or(stem.strip_prefix("lpt")), Some(port) if port.len() == 1 && is_number(port));
    match name {
        "" => "unnamed".to_owned(),
        // Windows keeps these for itself.
        _ if is_device => format!("-{name}"),
        _ => name.to_owned(),
    }
}
