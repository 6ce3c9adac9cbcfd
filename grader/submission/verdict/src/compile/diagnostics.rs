//! Parses the compiler's errors, maps them to the student's own files and lines, and removes
//! details of the hidden tests.

use sandbox::Output;
use serde::Deserialize;
use source::{Files, Place, resolve_path};

use super::unlinked;
use crate::stage::Staged;

/// The maximum number of errors that are reported. Later errors usually follow from the first ones.
const MAX_ERRORS: usize = 20;

/// A compiler note is included in a message only if it has fewer characters than this.
const MAX_NOTE_CHARS: usize = 120;

/// The number of lines of the linker's output that a message includes.
const MAX_LINKER_LINES: usize = 10;

/// A compiler error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diagnostic {
    /// The error code, such as `E0308`.
    pub code: Option<String>,
    /// The error message. If the compiler names the mismatched types in a separate note, they are
    /// appended.
    pub message: String,
    /// The label at the error's location, such as "expected `u64`, found `u32`".
    pub label: Option<String>,
    /// The compiler's suggestion for a fix.
    pub help: Option<String>,
    /// The part of the staged crate in which the error occurs.
    pub side: Side,
    /// The error's location in the hidden tests, if it has one. This is meant only for the
    /// exercise's author.
    pub hidden_place: Option<Place>,
    /// The first segment of an unresolved path, if no module or crate has that name.
    pub unlinked: Option<String>,
}

/// The error codes for a compiled crate that is missing, damaged or cannot be loaded. Source code
/// could cause them only with `extern crate`, which submissions may not use.
pub(super) const LIBRARY_ERROR_CODES: [&str; 8] = [
    "E0460", "E0461", "E0462", "E0463", "E0464", "E0514", "E0519", "E0786",
];

/// The beginnings of errors that source code cannot cause, such as a missing dependency, a linker
/// failure or a full disk.
const MACHINE_ERROR_PREFIXES: [&str; 4] = [
    "extern location for ",
    "linking with ",
    "linker ",
    "failed to write ",
];

impl Diagnostic {
    /// Returns whether the error is clearly the submission's own. Other errors may be caused by the
    /// hidden tests, even if the compiler also points at the submission.
    pub(crate) fn is_of_the_submission(&self) -> bool {
        matches!(self.side, Side::Student { .. }) && self.hidden_place.is_none()
    }

    /// Returns whether a compiled dependency caused the error. The location does not matter,
    /// because a crate that cannot be loaded is reported where the submission uses it.
    pub(crate) fn is_about_a_library(&self) -> bool {
        let code = self.code.as_deref();
        code.is_some_and(|code| LIBRARY_ERROR_CODES.contains(&code))
    }

    /// Returns whether the machine or the grader caused the error. Such an error must never cost a
    /// student points.
    pub(crate) fn is_about_the_machine(&self) -> bool {
        !matches!(self.side, Side::Student { .. })
            && MACHINE_ERROR_PREFIXES
                .iter()
                .any(|begin| self.message.starts_with(begin))
    }
}

impl std::fmt::Display for Diagnostic {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Side::Student { place, .. } = &self.side {
            write!(formatter, "{place}: ")?;
        }
        formatter.write_str(&self.message)?;
        match &self.label {
            Some(label) => write!(formatter, ": {label}"),
            None => Ok(()),
        }
    }
}

/// The part of the staged crate in which a compiler error occurs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Side {
    /// In the submission.
    Student {
        /// The location in the student's file.
        place: Place,
        /// The student's line of code at that location.
        source_line: String,
    },
    /// In the probes that check the contract.
    Probe {
        /// The line of the conformance probes, counted from 1.
        line: usize,
    },
    /// In the hidden tests, which usually means that they cannot use the submission's items.
    Hidden,
    /// The error has no location, and concerns the crate as a whole.
    Nowhere,
}

#[derive(Deserialize)]
struct Message {
    message: String,
    code: Option<Code>,
    level: String,
    spans: Vec<Span>,
    #[serde(default)]
    children: Vec<Message>,
}

#[derive(Deserialize)]
struct Code {
    code: String,
}

fn with_slashes<'de, D: serde::Deserializer<'de>>(path: D) -> Result<String, D::Error> {
    Ok(String::deserialize(path)?.replace(std::path::MAIN_SEPARATOR, "/"))
}

#[derive(Deserialize)]
struct Span {
    #[serde(deserialize_with = "with_slashes")]
    file_name: String,
    line_start: usize,
    column_start: usize,
    is_primary: bool,
    label: Option<String>,
    text: Vec<Line>,
    expansion: Option<Box<Expansion>>,
}

impl Span {
    /// Returns this span, followed by the macro calls that it was expanded from.
    fn with_calls(&self) -> impl Iterator<Item = &Self> {
        std::iter::successors(Some(self), |span| Some(&span.expansion.as_ref()?.span))
    }
}

#[derive(Deserialize)]
struct Expansion {
    span: Span,
}

#[derive(Deserialize)]
struct Line {
    text: String,
}

/// Parses the errors from the compiler's JSON output.
pub(super) fn read(stderr: &str, staged: &Staged) -> Vec<Diagnostic> {
    let reader = Reader { staged };
    errors(stderr)
        .map(|message| reader.diagnostic(&message))
        .take(MAX_ERRORS)
        .collect()
}

fn errors(stderr: &str) -> impl Iterator<Item = Message> {
    stderr
        .lines()
        .filter_map(|line| serde_json::from_str::<Message>(line).ok())
        .filter(|message| message.level == "error" && !is_a_count(&message.message))
        .map(with_linker_output)
}

/// Appends what the linker printed to the message that it failed, which says only that it did.
fn with_linker_output(mut error: Message) -> Message {
    if !error.message.starts_with("linking with ") {
        return error;
    }
    // The first note is the linker's command line, and another may say that it was shortened.
    let notes = error.children.iter().skip(1);
    let lines = notes
        .filter(|note| !note.message.starts_with("some arguments are omitted"))
        .flat_map(|note| note.message.lines());
    for line in lines.take(MAX_LINKER_LINES) {
        error.message += &format!("\n{line}");
    }
    error
}

/// Says why the compiler failed, in its own words if it printed any.
pub(super) fn summary(output: &Output) -> String {
    let stderr = output.stderr.text.trim();
    match errors(stderr).next() {
        Some(error) => error.message,
        None if stderr.is_empty() => format!("rustc ended with {:?}", output.ending),
        None => stderr.to_owned(),
    }
}

/// A compiler error in a crate that contains no hidden tests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CrateError {
    /// The error code, such as `E0308`.
    pub code: Option<String>,
    /// The error message.
    pub message: String,
    /// The error's location in the crate's files, followed by the macro calls that it was expanded
    /// from.
    pub places: Vec<Place>,
}

/// Parses all errors from the compiler's JSON output for the crate made of `files`.
pub(super) fn read_crate_errors(stderr: &str, files: &Files) -> Vec<CrateError> {
    errors(stderr)
        .map(|message| crate_error(&message, files))
        .collect()
}

fn crate_error(message: &Message, files: &Files) -> CrateError {
    let mut spans: Vec<&Span> = message.spans.iter().collect();
    spans.sort_by_key(|span| !span.is_primary);
    let label = spans.first().and_then(|span| span.label.as_ref());
    spans.extend(message.children.iter().flat_map(|note| &note.spans));
    CrateError {
        places: spans
            .iter()
            .map(|span| places_in(files, span))
            .find(|places| !places.is_empty())
            .unwrap_or_default(),
        message: match label {
            Some(label) if label.starts_with("expected ") => {
                format!("{}: {label}", message.message)
            }
            _ => message.message.clone(),
        },
        code: message.code.as_ref().map(|code| code.code.clone()),
    }
}

/// Returns the locations of `span` and of its macro calls, except for those outside `files`.
fn places_in(files: &Files, span: &Span) -> Vec<Place> {
    span.with_calls()
        .filter_map(|span| {
            let file = resolve_path("", &span.file_name).filter(|path| files.contains_key(path))?;
            Some(Place::new(&file, span.line_start, span.column_start))
        })
        .collect()
}

/// Returns whether a message is only the compiler's closing count of errors.
fn is_a_count(message: &str) -> bool {
    message.starts_with("aborting due to") || message.starts_with("could not compile")
}

struct Reader<'a> {
    staged: &'a Staged,
}

impl Reader<'_> {
    fn diagnostic(&self, message: &Message) -> Diagnostic {
        let (side, label) = self.side(message);
        let in_submission = matches!(side, Side::Student { .. });
        // Do not reveal types that only the hidden tests mention.
        let shows_types = in_submission || matches!(side, Side::Probe { .. });
        // Usually the label already names the types.
        let labelled = label
            .as_ref()
            .is_some_and(|label| label.starts_with("expected "));
        let text = match mismatched_types(message) {
            Some(types) if shows_types && !labelled => format!("{} ({types})", message.message),
            _ => message.message.clone(),
        };
        let code = message.code.as_ref().map(|code| code.code.as_str());
        let unlinked =
            code.and_then(|code| unlinked::name(code, &message.message, label.as_deref()));
        Diagnostic {
            code: code.map(str::to_owned),
            message: self.without_hidden_paths(&text),
            hidden_place: self.hidden_place(message),
            unlinked: if in_submission { unlinked } else { None },
            label,
            // A suggestion about a hidden test would reveal its code.
            help: if in_submission { help(message) } else { None },
            side,
        }
    }

    /// Returns the part of the crate that the error is in. For an error in the submission, it also
    /// returns the label at that location.
    fn side(&self, message: &Message) -> (Side, Option<String>) {
        let primary = || message.spans.iter().filter(|span| span.is_primary);
        let others = || message.spans.iter().filter(|span| !span.is_primary);
        if let Some(found) = primary().find_map(|span| self.in_submission(span)) {
            return found;
        }
        if let Some(span) = primary().find(|span| span.file_name == self.staged.probe_file) {
            let line = span.line_start;
            return (Side::Probe { line }, None);
        }
        if let Some(found) = others().find_map(|span| self.in_submission(span)) {
            return found;
        }
        let hidden = message
            .spans
            .iter()
            .any(|span| span.file_name.starts_with(&self.staged.hidden_prefix));
        (if hidden { Side::Hidden } else { Side::Nowhere }, None)
    }

    /// Returns the message's location in the hidden tests, unless its primary location is in the
    /// submission.
    fn hidden_place(&self, message: &Message) -> Option<Place> {
        let primary = || message.spans.iter().filter(|span| span.is_primary);
        if primary().any(|span| self.in_submission(span).is_some()) {
            return None;
        }
        let mut spans = primary()
            .flat_map(Span::with_calls)
            .filter(|span| span.file_name != self.staged.probe_file);
        spans.find_map(|span| {
            let inner = span.file_name.strip_prefix(&self.staged.hidden_prefix)?;
            // Skip the suite's folder, which follows the prefix.
            let file = inner.trim_start_matches('/');
            let file = file.split_once('/').map_or(file, |(_, file)| file);
            Some(Place::new(file, span.line_start, span.column_start))
        })
    }

    /// Returns the span's location in the submission, following macro expansions outwards until it
    /// finds one.
    fn in_submission(&self, span: &Span) -> Option<(Side, Option<String>)> {
        span.with_calls()
            .find_map(|span| Some((self.student_side(span)?, span.label.clone())))
    }

    fn student_side(&self, span: &Span) -> Option<Side> {
        let file = Staged::student_file(&span.file_name)?;
        let insertion = &self.staged.insertion;
        let is_root = file == source::ROOT_FILE;
        let column = if is_root {
            insertion.column_for_student(span.line_start, span.column_start)?
        } else {
            span.column_start
        };
        let mut source_line = span
            .text
            .first()
            .map_or(String::new(), |line| line.text.clone());
        if is_root && span.line_start == insertion.line {
            source_line = without_insertion(&source_line, insertion.column, insertion.width);
        }
        let place = Place::new(file, span.line_start, column);
        Some(Side::Student { place, source_line })
    }

    fn without_hidden_paths(&self, text: &str) -> String {
        text.replace(&self.staged.folder().display().to_string(), "")
            .replace(&self.staged.hidden_prefix, "(hidden)")
    }
}

fn without_insertion(line: &str, column: usize, width: usize) -> String {
    let before = line.chars().take(column.saturating_sub(1));
    before
        .chain(line.chars().skip((column + width).saturating_sub(1)))
        .collect()
}

fn help(message: &Message) -> Option<String> {
    message
        .children
        .iter()
        .find(|child| child.level == "help" && !unlinked::is_about_a_manifest(&child.message))
        .map(|child| child.message.clone())
}

/// Returns the compiler's note about mismatched types as one line, if it is short enough.
fn mismatched_types(message: &Message) -> Option<String> {
    message
        .children
        .iter()
        .filter(|child| child.level == "note")
        .map(|child| {
            let lines: Vec<&str> = child.message.lines().map(str::trim).collect();
            lines.join(", ")
        })
        .find(|note| {
            note.starts_with("expected ")
                && note.contains(", found ")
                && note.chars().count() < MAX_NOTE_CHARS
        })
}

#[cfg(test)]
mod tests;
