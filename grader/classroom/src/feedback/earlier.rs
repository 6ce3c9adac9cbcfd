//! Removes outdated feedback that earlier runs left in a folder.
//!
//! Feedback is removed only if it is unedited, and the same student now gets feedback on the same
//! exercise under another name. Anything else may belong to another download or shard.

use std::collections::{BTreeMap, HashMap};
use std::fs;
use std::path::{Path, PathBuf};

use grader::course::Exercise;
use platforms::feedback::{Feedback, Layout};
use platforms::note::Note;
use platforms::person::{IdKind, Person};

use super::stamp::{self, Audience, digest};
use super::{MARKDOWN, PAGE, member_label, unstamped};

/// The first release's suffix for Moodle folders, which it named after students even in team
/// assignments.
const FIRST_MOODLE_SUFFIX: &str = "_assignsubmission_file/";
const MOODLE_SUFFIX: &str = "_assignsubmission_file_/";

pub(super) struct Earlier {
    folder: PathBuf,
    layout: Layout,
    /// The feedback that this run has not yet replaced or removed, by path prefix.
    found: BTreeMap<String, Found>,
    prefixes_by_token: HashMap<String, Vec<String>>,
    removed: usize,
    kept: Vec<String>,
}

struct Found {
    /// A digest of both files.
    content: String,
    is_unchanged: bool,
    /// Version 0.1.0 wrote no stamps, so its feedback can be attributed only by name.
    has_stamp: bool,
}

impl Earlier {
    /// Reads the feedback in `folder`, which need not exist.
    pub(super) fn find(folder: &Path, layout: Layout, exercises: &[Exercise]) -> Self {
        let mut earlier = Self {
            folder: folder.to_owned(),
            layout,
            found: BTreeMap::new(),
            prefixes_by_token: HashMap::new(),
            removed: 0,
            kept: Vec::new(),
        };
        for prefix in prefixes(folder, layout) {
            let Some((markdown, page)) = earlier.read(&prefix) else {
                continue;
            };
            let stamp = stamp::read(&prefix, &markdown, &page);
            let has_stamp = stamp.is_some();
            let (tokens, is_unchanged) = match stamp {
                Some(stamp) => (stamp.tokens, stamp.is_unchanged),
                None => {
                    let names = exercises.iter().map(|exercise| exercise.name.as_str());
                    let names = names.filter(|name| unstamped::is_report_on(name, &markdown));
                    let names: Vec<&str> = names.collect();
                    if names.is_empty() {
                        continue;
                    }
                    let tokens = tokens_of_owners(&names, &owners(layout, &prefix));
                    (tokens, unstamped::looks_unchanged(&markdown, &page))
                }
            };
            for token in tokens {
                let prefixes = earlier.prefixes_by_token.entry(token).or_default();
                prefixes.push(prefix.clone());
            }
            let found = Found {
                content: digest(&[&markdown, &page]),
                is_unchanged,
                has_stamp,
            };
            earlier.found.insert(prefix, found);
        }
        earlier
    }

    /// Removes the old feedback for `audience`, before the new one is written at `prefix`.
    pub(super) fn remove_replaced(&mut self, prefix: &str, audience: &Audience) {
        self.found.remove(prefix);
        let mut names = owners(self.layout, prefix);
        names.extend(former_owners(self.layout, audience));
        let exercises: Vec<&str> = audience.exercises.iter().map(String::as_str).collect();
        let by_name = tokens_of_owners(&exercises, &names);
        for token in audience.tokens.iter().chain(&by_name) {
            for old in self.prefixes_by_token.remove(token).unwrap_or_default() {
                if let Some(found) = self.found.remove(&old) {
                    self.remove(old, &found);
                }
            }
        }
    }

    fn remove(&mut self, prefix: String, found: &Found) {
        let content = self.read(&prefix);
        if content.is_none_or(|(markdown, page)| digest(&[&markdown, &page]) != found.content) {
            // Where file names ignore case, this run may have written here under another spelling.
            return;
        }
        let remove = |name| fs::remove_file(self.path(&prefix, name)).is_ok();
        let is_gone = found.is_unchanged
            && remove(MARKDOWN)
            && remove(PAGE)
            && (!prefix.ends_with('/') || fs::remove_dir(self.folder.join(&prefix)).is_ok());
        if is_gone {
            self.removed += 1;
        } else {
            self.kept.push(prefix);
        }
    }

    pub(super) fn notes(self) -> Vec<Note> {
        let mut notes = Vec::new();
        if self.removed > 0 {
            notes.push(Note::on_file(format!(
                "Removed earlier feedback that this run wrote again under another name ({})",
                self.removed
            )));
        }
        let unknown = self.found.into_iter().filter(|(_, found)| !found.has_stamp);
        let text = "These students now have two feedback folders or files, because their earlier \
                    feedback was edited or has other files beside it; remove the earlier one \
                    before you upload";
        Note::add(&mut notes, text, self.kept);
        let text = "This run has not replaced the following feedback from an earlier version of \
                    Splitbrain; remove it if the same students have newer feedback under another \
                    name";
        let unknown = unknown.map(|(prefix, _)| prefix);
        Note::add(&mut notes, text, unknown.collect());
        notes
    }

    fn path(&self, prefix: &str, name: &str) -> PathBuf {
        self.folder.join(format!("{prefix}{name}"))
    }

    /// Reads the Markdown file and the HTML page at `prefix`.
    fn read(&self, prefix: &str) -> Option<(String, String)> {
        /// A larger file cannot be feedback, so it is left alone.
        const MAX_FILE_MB: u64 = 32;
        let read = |name| {
            let bytes = grader::text::read_at_most(&self.path(prefix, name), MAX_FILE_MB);
            String::from_utf8(bytes.ok()?).ok()
        };
        read(MARKDOWN).zip(read(PAGE))
    }
}

/// Returns the path prefixes in `folder` that may hold feedback. It skips links and deeper folders,
/// which the grader never creates, and whatever it cannot read, which is then left in place.
fn prefixes(folder: &Path, layout: Layout) -> Vec<String> {
    let parent = match layout {
        Layout::Ilias => "multi_feedback/",
        _ => "",
    };
    let entries = fs::read_dir(folder.join(parent)).into_iter().flatten();
    let prefixes = entries.flatten().filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let kind = entry.file_type().ok()?;
        match layout {
            Layout::Canvas if kind.is_file() => name.strip_suffix(PAGE).map(str::to_owned),
            Layout::Canvas => None,
            _ => kind.is_dir().then(|| format!("{parent}{name}/")),
        }
    });
    prefixes.collect()
}

fn tokens_of_owners(exercises: &[&str], owners: &[String]) -> Vec<String> {
    let pairs = exercises
        .iter()
        .flat_map(|exercise| owners.iter().map(move |owner| digest(&[exercise, owner])));
    pairs.collect()
}

/// Extracts the parts of a prefix that survive a change of name, the end of anonymous grading, or a
/// new upload.
fn owners(layout: Layout, prefix: &str) -> Vec<String> {
    let is_number =
        |text: &&str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let last_number = |suffix: &str| {
        let mut parts = prefix.strip_suffix(suffix)?.rsplit('_');
        parts.next().filter(is_number)
    };
    match layout {
        Layout::Moodle => match (last_number(MOODLE_SUFFIX), last_number(FIRST_MOODLE_SUFFIX)) {
            (Some(number), _) => vec![format!("number {number}")],
            (_, Some(number)) => vec![format!("number {number}"), format!("participant {number}")],
            _ => Vec::new(),
        },
        Layout::Canvas => {
            // An anonymous submission has a file number but no user number.
            let numbers = prefix.rsplit('_').filter(is_number).zip(["file", "user"]);
            let numbers = numbers.map(|(number, kind)| format!("{kind} {number}"));
            numbers.collect()
        }
        Layout::Ilias => last_number("/").map(str::to_owned).into_iter().collect(),
        Layout::Plain => vec![prefix.to_owned()],
    }
}

/// Returns the [`owners`] of the other names that this audience's feedback may have had.
fn former_owners(layout: Layout, audience: &Audience) -> Vec<String> {
    let members = audience.members.iter();
    let ids = |kind, word: &str| -> Vec<String> {
        let ids = members.clone().filter_map(|member| member.id(kind));
        ids.map(|id| format!("{word} {id}")).collect()
    };
    match layout {
        Layout::Moodle => ids(IdKind::MoodleParticipant, "participant"),
        Layout::Canvas => ids(IdKind::CanvasUser, "user"),
        Layout::Ilias => Vec::new(),
        Layout::Plain => {
            let labels = members.map(|member| member_label(&audience.label, member));
            let prefix = |label| {
                let feedback = Feedback {
                    person: Person::default(),
                    label,
                    files: Vec::new(),
                };
                feedback.prefix(layout)
            };
            let labels = labels.chain([audience.label.clone()]);
            labels.filter_map(prefix).collect()
        }
    }
}
