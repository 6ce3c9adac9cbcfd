//! Converts mutants from the `.rs` format of release 0.1.0 to patches.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use rules::source::{Edit, SourceTree, apply};
use similar::{Algorithm, DiffOp, capture_diff_slices};

use super::compat::{CodeLine, code_lines, is_marker};
use super::error::MutantError;
use super::fit::{fit_all, splice};
use super::folder::load_folder;
use super::header::lines;
use super::misfit::Misfit;
use super::name::letter_of;
use super::patch;
use super::read::{Mistake, Mutant};
use crate::lexed::Lexed;

/// A mutant that was converted to a patch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Converted {
    /// The old file, which has been removed.
    pub from: PathBuf,
    /// The new patch.
    pub to: PathBuf,
}

/// An error that stopped the conversion. Earlier mutants stay converted.
#[derive(Debug, thiserror::Error)]
pub enum ConvertError {
    /// The mutant cannot be read.
    #[error(transparent)]
    Unreadable(#[from] MutantError),
    /// The mutant does not match the reference.
    #[error("{0}; correct it first")]
    Misfit(Misfit),
    /// There is no rustfmt, or it refuses the mutated source.
    #[error(
        "{}: rustfmt could not format the diff: {error}; if it is missing, install it with \
         `rustup component add rustfmt`",
        path.display()
    )]
    Format {
        /// The mutant.
        path: PathBuf,
        /// What went wrong.
        error: String,
    },
    /// A file cannot be written.
    #[error("{} cannot be written: {error}", path.display())]
    Write {
        /// The path of the file.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
}

/// Replaces every `.rs` mutant in `folder` with a patch of the same name, minus the letter prefix.
///
/// # Errors
///
/// Stops at the first mutant that cannot be read, applied, formatted or written.
pub fn convert(folder: &Path, reference: &SourceTree) -> Result<Vec<Converted>, ConvertError> {
    let (mutants, errors) = load_folder(folder);
    let is_about_items = |error: &MutantError| !matches!(error, MutantError::Letter { .. });
    if let Some(error) = errors.into_iter().find(is_about_items) {
        return Err(error.into());
    }
    let mut converted = Vec::new();
    let fits = fit_all(&mutants, reference);
    for (mutant, fit) in mutants.iter().zip(fits) {
        let Mistake::Items(items) = &mutant.mistake else {
            continue;
        };
        let fit = fit.map_err(|mut misfits| ConvertError::Misfit(misfits.remove(0)))?;
        let mut versions = BTreeMap::new();
        for (path, text) in splice(reference, &fit) {
            let old = &reference
                .file(&path)
                .expect("it has the reference's files")
                .text;
            if *old != text {
                let new = tidied(old, &text, folder).map_err(|error| ConvertError::Format {
                    path: mutant.path.clone(),
                    error,
                })?;
                versions.insert(path, (old.clone(), new));
            }
        }
        let text = format!("{}\n{}", header(&items.text), patch::between(&versions));
        let to = free_path(folder, mutant);
        let write = |error| ConvertError::Write {
            path: to.clone(),
            error,
        };
        std::fs::write(&to, text).map_err(write)?;
        std::fs::remove_file(&mutant.path).map_err(write)?;
        converted.push(Converted {
            from: mutant.path.clone(),
            to,
        });
    }
    Ok(converted)
}

fn free_path(folder: &Path, mutant: &Mutant) -> PathBuf {
    let letter = letter_of(&mutant.name).map_or(0, |letter| letter.len() + 1);
    let short = folder.join(format!("{}.patch", &mutant.name[letter..]));
    if short.exists() {
        folder.join(format!("{}.patch", mutant.name))
    } else {
        short
    }
}

/// Converts the header, dropping `Removes:` lines because the diff shows removals.
fn header(text: &str) -> String {
    let mut out = String::new();
    let mut is_dropped = false;
    for line in lines(text) {
        let line = line.strip_prefix(' ').unwrap_or(line);
        let is_field = line.contains(": ") || line.is_empty();
        is_dropped = line.starts_with("Removes:") || (is_dropped && !is_field);
        if !is_dropped {
            out.push_str(line);
            out.push('\n');
        }
    }
    out
}

/// Makes `new` look like a direct edit of `old`: formats it, removes the markers, and restores the
/// comments that the `.rs` format omits.
fn tidied(old: &str, new: &str, folder: &Path) -> Result<String, String> {
    let formatted = rustfmt(&without_markers(new), folder)?;
    let merged = rustfmt(&with_comments_of(old, &formatted), folder)?;
    let has_same_code = Text::new(&merged).code() == Text::new(&formatted).code();
    Ok(if has_same_code { merged } else { formatted })
}

fn without_markers(text: &str) -> String {
    let lexed = Lexed::new(text);
    let mut edits = Vec::new();
    let mut explained = 0;
    for comment in lexed.comments() {
        let line = lexed.line(comment.start);
        let start = lexed.line_start(comment.start);
        let is_alone = text[start..comment.start].trim().is_empty();
        let content = lexed.comment_text(comment);
        // Comment lines right below a marker continue its explanation.
        if content.is_some_and(is_marker) || (is_alone && line == explained + 1) {
            let from = start + text[start..comment.start].trim_end().len();
            let whole = start..(comment.end + 1).min(text.len());
            if is_alone {
                explained = line;
            }
            edits.push(Edit::replace(
                if is_alone { whole } else { from..comment.end },
                "",
            ));
        }
    }
    apply(text, edits)
}

/// Copies the comments and blank lines of `old` to the matching code in `new`.
fn with_comments_of(old: &str, new: &str) -> String {
    let old = Text::new(old);
    let new = Text::new(new);
    let before = old.code();
    let after = new.code();
    let mut out = String::new();
    for op in capture_diff_slices(Algorithm::Myers, &before, &after) {
        let theirs = op.old_range();
        let own = op.new_range();
        match op {
            DiffOp::Equal { .. } => theirs.for_each(|line| out.push_str(&old.with_lead(line))),
            DiffOp::Replace { .. } => {
                out.push_str(&old.lead(theirs.start));
                out.push_str(&new.line(own.start));
                (own.start + 1..own.end).for_each(|line| out.push_str(&new.with_lead(line)));
            }
            DiffOp::Insert { .. } => own.for_each(|line| out.push_str(&new.with_lead(line))),
            DiffOp::Delete { .. } => {}
        }
    }
    out.push_str(&old.lead(old.code_lines.len()));
    out
}

/// A text split into lines of code. Comments and blank lines belong to the code below them.
struct Text<'a> {
    lines: Vec<&'a str>,
    code_lines: Vec<CodeLine>,
}

impl<'a> Text<'a> {
    fn new(text: &'a str) -> Self {
        Self {
            lines: text.lines().collect(),
            code_lines: code_lines(&Lexed::new(text), &(0..text.len())),
        }
    }

    fn code(&self) -> Vec<Vec<&str>> {
        self.code_lines.iter().map(CodeLine::code).collect()
    }

    fn joined(&self, lines: Range<usize>) -> String {
        self.lines[lines]
            .iter()
            .flat_map(|line| [line, "\n"])
            .collect()
    }

    /// The comments and empty lines above the code line at `index`, or at the text's end.
    fn lead(&self, index: usize) -> String {
        let from = index
            .checked_sub(1)
            .map_or(0, |last| self.code_lines[last].last);
        let to = self.code_lines.get(index).map(|line| line.number - 1);
        self.joined(from..to.unwrap_or(self.lines.len()))
    }

    fn line(&self, index: usize) -> String {
        let line = &self.code_lines[index];
        self.joined(line.number - 1..line.last)
    }

    fn with_lead(&self, index: usize) -> String {
        self.lead(index) + &self.line(index)
    }
}

/// Formats `text` with the rustfmt settings of `folder`.
fn rustfmt(text: &str, folder: &Path) -> Result<String, String> {
    let mut child = Command::new("rustfmt")
        .args(["--edition", "2024", "--quiet"])
        .current_dir(folder)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|error| error.to_string())?;
    let mut input = child.stdin.take().expect("it is piped");
    // rustfmt reads all its input before writing, so this cannot deadlock. If it exits early, its
    // output says why.
    let _ = input.write_all(text.as_bytes());
    drop(input);
    let output = child
        .wait_with_output()
        .map_err(|error| error.to_string())?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).trim().to_owned());
    }
    String::from_utf8(output.stdout).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::{convert, with_comments_of, without_markers};
    use crate::fixtures::library;

    const REFERENCE: &str = "\
//! Votes, counted.

/// Whether so many votes decide.
pub fn is_decided(votes: usize, nodes: usize) -> bool {
    // A tie decides nothing.
    let majority = nodes / 2 + 1;
    votes >= majority
}
";

    /// A mutant in the format of release 0.1.0.
    const RELEASED: &str = "\
//! # Half will do
//!
//! What is wrong: both halves of four nodes have a majority.
//! Why people write it: half sounds like a majority.
//!
//! Killed by: decisions::a_majority_decides
//! Costs: fails

pub fn is_decided(votes: usize, nodes: usize) -> bool {
    let majority = nodes.div_ceil(2); // MUTANT: half
    votes >= majority
}
";

    #[test]
    fn a_mutant_in_the_rs_format_becomes_a_short_patch() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("a-half-will-do.rs"), RELEASED).unwrap();

        let converted = convert(folder.path(), &library(REFERENCE)).unwrap();
        assert_eq!(converted.len(), 1);
        assert!(!converted[0].from.exists());
        assert_eq!(converted[0].to, folder.path().join("half-will-do.patch"));
        assert_eq!(
            std::fs::read_to_string(&converted[0].to).unwrap(),
            "# Half will do\n\nWhat is wrong: both halves of four nodes have a majority.\n\
             Why people write it: half sounds like a majority.\n\n\
             Killed by: decisions::a_majority_decides\nCosts: fails\n\n\
             --- a/src/lib.rs\n+++ b/src/lib.rs\n\
             @@ -3,6 +3,6 @@\n /// Whether so many votes decide.\n \
             pub fn is_decided(votes: usize, nodes: usize) -> bool {\n     \
             // A tie decides nothing.\n-    let majority = nodes / 2 + 1;\n\
             +    let majority = nodes.div_ceil(2);\n     votes >= majority\n }\n"
        );
    }

    #[test]
    fn markers_go_with_their_explanations() {
        let text = "f(a); // MUTANT: why\n// MUTANT: gone\n// for good\n\n// stays\ng(); // too\n";
        assert_eq!(without_markers(text), "f(a);\n\n// stays\ng(); // too\n");
    }

    #[test]
    fn comments_come_back_at_the_code_that_stayed() {
        let old = "// one\na();\n// two\nb();\n\n// three\nc(); // here\n// end\n";
        assert_eq!(
            with_comments_of(old, "a();\nd();\nc();\n"),
            "// one\na();\n// two\nd();\n\n// three\nc(); // here\n// end\n"
        );
    }
}
