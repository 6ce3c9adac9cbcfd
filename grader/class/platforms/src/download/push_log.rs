//! Reads and extends a git server's log, which says when each commit was pushed.
//!
//! Rows are only ever appended, and each line is parsed alone, so a torn one harms no other.

use std::collections::BTreeMap;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use csv_core::{ReadFieldResult, ReaderBuilder};
use jiff::Timestamp;

use super::error::DownloadError;
use crate::note::excerpt;
use crate::table::text_of;

/// The columns of a log. Each may have the name that GitHub's API gives it instead.
const COLUMNS: [&[&str]; 6] = [
    &["repository", "repo"],
    &["branch", "ref"],
    &["commit", "after"],
    &["pushed at", "pushed_at", "timestamp"],
    &["previous", "before"],
    &["pushed by", "pushed_by", "actor"],
];
/// The header may lack the other columns, whose cells then follow its last one.
const REQUIRED_COLUMNS: usize = 4;
const DELIMITERS: [char; 3] = [',', ';', '\t'];
const MAX_FILE_MB: u64 = 256;
/// How much of a log is read to find its header.
const MAX_HEADER_BYTES: u64 = 4096;

/// The start of a branch's full name.
pub const BRANCHES: &str = "refs/heads/";
/// The start of a tag's full name.
pub const TAGS: &str = "refs/tags/";

/// One change of a branch or a tag on the server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Push {
    /// The repository's name.
    pub repository: String,
    /// The full name of the branch or tag.
    pub reference: String,
    /// The full id of the new tip, which is all zeros after a deletion.
    pub commit: String,
    /// When the server accepted the push.
    pub time: Timestamp,
    /// The id of the earlier tip, if it was logged. It is all zeros for a new branch.
    pub previous: Option<String>,
    /// The account that pushed, if the server says so.
    pub by: Option<String>,
}

/// Returns whether this id stands for a branch that does not exist.
pub fn is_nothing(id: &str) -> bool {
    id.bytes().all(|byte| byte == b'0')
}

/// Removes the `.git` in which the name of a bare repository usually ends.
pub(super) fn without_suffix(name: &str) -> &str {
    name.trim_suffix(".git")
}

/// Reduces the name of a repository or of its folder to one spelling.
pub fn key(name: &str) -> String {
    without_suffix(name).to_lowercase()
}

/// The contents of a log.
#[derive(Debug, Default)]
pub struct Logged {
    /// Each repository's pushes, earliest first, by its [`key`].
    pub pushes: BTreeMap<String, Vec<Push>>,
    /// For each repository that may have lost a row without a trace, the number of a damaged line that
    /// mentions it. A later row's previous commit would have been such a trace.
    pub damaged: BTreeMap<String, usize>,
}

/// Reads the log at `path`.
///
/// Fails if it lacks a column, or if it has rows but none of them is valid.
pub fn read(path: &Path) -> Result<Logged, DownloadError> {
    let invalid = |fault: String| DownloadError::PushLog {
        path: path.to_owned(),
        fault,
    };
    let bytes = formats::text::read_at_most(path, MAX_FILE_MB)
        .map_err(|error| invalid(format!("the log of pushes cannot be read: {error}")))?;
    let text = text_of(&bytes);
    let lines = (1..).zip(text.lines());
    let mut lines = lines.filter(|(_, line)| line.contains(char::is_alphanumeric));
    let places = places_in(lines.next().unwrap_or_default().1).map_err(invalid)?;

    let mut log = Logged::default();
    let mut first_fault = None;
    let mut damaged: Vec<(usize, String)> = Vec::new();
    for (number, line) in lines {
        match parse(line, places) {
            Ok(push) => {
                let name = key(&push.repository);
                if push.previous.is_none()
                    && let Some((number, _)) = damaged.iter().find(|(_, line)| line.contains(&name))
                {
                    log.damaged.insert(name.clone(), *number);
                }
                log.pushes.entry(name).or_default().push(push);
            }
            Err(fault) => {
                first_fault.get_or_insert_with(|| format!("line {number}: {fault}"));
                damaged.push((number, line.to_lowercase()));
            }
        }
    }
    if let Some(fault) = first_fault
        && log.pushes.is_empty()
    {
        return Err(invalid(fault));
    }

    // The sort is stable, so pushes in the same second keep the order of their rows.
    for pushes in log.pushes.values_mut() {
        pushes.sort_by_key(|push| push.time);
    }
    Ok(log)
}

/// Adds `pushes` to the log at `path`, which is created if it is missing, and waits until they are on
/// the disk.
pub fn append(path: &Path, pushes: &[Push]) -> io::Result<()> {
    drop(verdict::private::open(path)?);
    let mut file = std::fs::File::options()
        .read(true)
        .append(true)
        .open(path)?;
    file.lock()?;

    let mut start = Vec::new();
    (&file).take(MAX_HEADER_BYTES).read_to_end(&mut start)?;
    let mut header = text_of(&start);
    let mut text = String::new();
    if start.is_empty() {
        header = COLUMNS.map(|names| names[0]).join(",");
        text = format!("{header}\n");
    } else {
        let mut last = [0];
        file.seek(SeekFrom::End(-1))?;
        file.read_exact(&mut last)?;
        if last != *b"\n" {
            text.push('\n');
        }
    }
    // Even a log without a valid header must not miss a push.
    let header = header.lines().find(|line| !line.trim().is_empty());
    let places = places_in(header.unwrap_or_default()).unwrap_or([0, 1, 2, 3, 4, 5]);

    for push in pushes {
        let time = push.time.strftime("%Y-%m-%dT%H:%M:%SZ").to_string();
        let previous = push.previous.as_deref().unwrap_or_default();
        let by = push.by.as_deref().unwrap_or_default();
        let cells = [
            &*push.repository,
            &push.reference,
            &push.commit,
            &time,
            previous,
            by,
        ];
        let mut row = vec![String::new(); places.iter().max().map_or(0, |last| last + 1)];
        for (place, cell) in places.into_iter().zip(cells) {
            row[place] = as_cell(cell);
        }
        text += &(row.join(",") + "\n");
    }
    file.write_all(text.as_bytes())?;
    file.sync_data()
}

/// Returns a name as the log has it. Students choose the names of branches, and must not be able to
/// forge the rest of a row.
pub fn as_cell(name: &str) -> String {
    let is_special = |it: char| DELIMITERS.contains(&it) || it == '"' || it.is_control();
    name.replace(is_special, "?")
}

/// Returns the position of each of the [`COLUMNS`].
fn places_in(header: &str) -> Result<[usize; 6], String> {
    let titles = cells(header);
    let mut end = titles.len()..;
    let mut places = [0; 6];
    for (column, names) in COLUMNS.iter().enumerate() {
        let is_named = |title: &String| names.iter().any(|it| it.eq_ignore_ascii_case(title));
        places[column] = match titles.iter().position(is_named) {
            Some(place) => place,
            None if column >= REQUIRED_COLUMNS => end.next().expect("the range is endless"),
            None => {
                let header = COLUMNS.map(|names| names[0]).join(",");
                return Err(format!("the first line must be `{header}`"));
            }
        };
    }
    Ok(places)
}

/// Splits a line at its first kind of delimiter, since a spreadsheet may have saved some with another.
fn cells(line: &str) -> Vec<String> {
    let delimiter = line.matches(DELIMITERS).next().unwrap_or(",");
    let mut reader = ReaderBuilder::new()
        .delimiter(delimiter.as_bytes()[0])
        .build();
    let mut rest = line.as_bytes();
    let mut buffer = vec![0; line.len() + 1];
    let mut cells = Vec::new();
    loop {
        let (result, read, written) = reader.read_field(rest, &mut buffer);
        cells.push(
            String::from_utf8_lossy(&buffer[..written])
                .trim()
                .to_owned(),
        );
        rest = &rest[read..];
        if result != (ReadFieldResult::Field { record_end: false }) {
            return cells;
        }
    }
}

fn parse(line: &str, places: [usize; 6]) -> Result<Push, String> {
    let cells = cells(line);
    let [repository, branch, commit, time, previous, by] =
        places.map(|place| cells.get(place).map_or("", String::as_str));
    let is_not = |text: &str, what: &str| format!("`{}` is not {what}", excerpt(text));
    if repository.is_empty() || repository.contains('/') {
        return Err(is_not(repository, "the name of a repository's folder"));
    }
    if branch.is_empty() {
        return Err(is_not(branch, "a branch"));
    }
    Ok(Push {
        repository: repository.to_owned(),
        reference: match branch {
            full if full.starts_with("refs/") => full.to_owned(),
            short => format!("{BRANCHES}{short}"),
        },
        commit: full_id(commit).ok_or_else(|| is_not(commit, "the full id of a commit"))?,
        time: time
            .parse()
            .map_err(|_| is_not(time, "a time with a zone, such as 2026-10-05T14:03:00Z"))?,
        previous: full_id(previous),
        by: (!by.is_empty()).then(|| by.to_lowercase()),
    })
}

/// An abbreviated id is not enough, because a later commit can be made to match it.
fn full_id(text: &str) -> Option<String> {
    let is_id = [40, 64].contains(&text.len()) && text.bytes().all(|it| it.is_ascii_hexdigit());
    is_id.then(|| text.to_ascii_lowercase())
}
