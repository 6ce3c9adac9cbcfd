//! Changes a bare repository that the instructor owns: one on their server, or their copy of one.

use std::collections::BTreeSet;
use std::io::{self, Seek, Write};
use std::path::Path;
use std::process::Command;

use platforms::download::push_log::is_nothing;

/// The refs that keep each pushed commit, even if a later push replaces it.
const KEPT: &str = "refs/pushes";

pub struct OwnRepository<'a> {
    git_dir: &'a Path,
}

impl<'a> OwnRepository<'a> {
    pub fn at(git_dir: &'a Path) -> Self {
        Self { git_dir }
    }

    /// Keeps the objects with these `ids` for good, and returns those that the repository lacks.
    pub fn keep<'i>(&self, ids: impl IntoIterator<Item = &'i str>) -> io::Result<Vec<String>> {
        let ids: BTreeSet<&str> = ids.into_iter().filter(|id| !is_nothing(id)).collect();
        // Hidden refs can be neither fetched nor deleted by a student.
        self.git(
            &["config", "--replace-all", "transfer.hideRefs", KEPT, KEPT],
            "",
        )?;
        let input: String = ids.iter().map(|id| format!("{id}\n")).collect();
        let found = self.git(&["cat-file", "--batch-check=%(objectname)"], &input)?;

        let (present, missing): (Vec<&str>, Vec<&str>) = {
            let found: BTreeSet<&str> = found.lines().collect();
            ids.iter().partition(|id| found.contains(*id))
        };
        let input: String = present
            .iter()
            .map(|id| format!("update {KEPT}/{id} {id}\n"))
            .collect();
        self.git(&["update-ref", "--stdin"], &input)?;
        Ok(missing.into_iter().map(str::to_owned).collect())
    }

    /// Runs git with this `input`, and returns what it prints.
    pub fn git(&self, arguments: &[&str], input: &str) -> io::Result<String> {
        // With a file for its input, git cannot block on a full pipe.
        let mut file = tempfile::tempfile_in(self.git_dir)?;
        file.write_all(input.as_bytes())?;
        file.rewind()?;
        output_of(
            Command::new("git")
                .arg("--git-dir")
                .arg(self.git_dir)
                .args(arguments)
                .stdin(file),
        )
    }
}

/// Returns whether `folder` is a bare repository or a clone.
pub fn is_repository(folder: &Path) -> bool {
    ["objects", ".git"]
        .iter()
        .any(|it| folder.join(it).is_dir())
}

/// Returns what a command prints. If it fails, the error has its message.
pub fn output_of(command: &mut Command) -> io::Result<String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command.output();
    let output =
        output.map_err(|error| io::Error::other(format!("cannot start `{program}`: {error}")))?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(format!(
            "{program} failed: {}",
            message.trim()
        )));
    }
    Ok(String::from_utf8_lossy_owned(output.stdout))
}
