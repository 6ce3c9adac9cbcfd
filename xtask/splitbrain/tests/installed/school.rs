//! A small course in a temporary folder, for tests that grade a class.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use grader::course::Course;
use test_support::files::{copy_texts, write};

use crate::checkout;

pub const RIGHT: &str = "pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }
pub fn is_decided(votes: usize, nodes: usize) -> bool { votes >= majority(nodes) }
";
/// A solution that earns only the 60 points for `majority`.
pub const WRONG: &str = "pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }
pub fn is_decided(_votes: usize, _nodes: usize) -> bool { false }
";

#[derive(Clone, Copy)]
pub enum Namespaces {
    Allowed,
    /// Namespaces are disabled inside a private user namespace, without affecting the machine.
    Refused,
}

/// A test course. By default it has the exercise `quorum` and a copy, `leases`, that may open
/// sockets.
pub struct School {
    folder: tempfile::TempDir,
}

impl School {
    /// A course whose exercises are `quorum` and copies of it under the names `others`.
    pub fn with_exercises(others: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let from = checkout().join("grader/tests/gate/course");
        copy_texts(&from, folder.path(), &str::to_owned);
        let lock = fs::read_to_string(from.join("Cargo.lock")).unwrap();
        let (head, package) = lock.split_at(lock.find("[[package]]").unwrap());
        let mut packages = vec![package.to_owned()];
        for (index, other) in others.iter().enumerate() {
            let id = format!("EX{:02}", index + 1);
            let rename = |text: &str| text.replace("quorum", other).replace("EX00", &id);
            for part in ["crates", "spec"] {
                for entry in fs::read_dir(from.join(part)).unwrap() {
                    let name = entry.unwrap().file_name().into_string().unwrap();
                    if name.starts_with("quorum") {
                        let to = folder.path().join(part).join(rename(&name));
                        copy_texts(&from.join(part).join(name), &to, &rename);
                    }
                }
            }
            packages.push(rename(package));
        }
        // The lock file is a part of each result's fingerprint, so cargo must find nothing to add.
        packages.sort();
        let lock = format!("{head}{}", packages.join("\n"));
        fs::write(folder.path().join("Cargo.lock"), lock).unwrap();
        Self { folder }
    }

    pub fn new() -> Self {
        let Self { folder } = Self::with_exercises(&["leases"]);
        let course = Course::find(folder.path()).unwrap();
        let spec = course.exercise("leases").unwrap().spec_path();
        let sockets =
            r#"{"policy_exceptions": [{"allow": "network", "reason": "A server listens."}],"#;
        let text = fs::read_to_string(&spec).unwrap().replacen('{', sockets, 1);
        fs::write(spec, text).unwrap();
        Self { folder }
    }

    pub fn path(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    pub fn read(&self, inner: &str) -> String {
        fs::read_to_string(self.path(inner)).unwrap()
    }

    pub fn write(&self, inner: &str, text: &str) {
        write(&self.path(inner), text);
    }

    /// Prepares to run `program` in the course's folder, with `splitbrain` and `bin/` on its
    /// `PATH`.
    pub fn command(&self, namespaces: Namespaces, program: &str) -> Command {
        let mut command = match namespaces {
            Namespaces::Allowed => Command::new(program),
            Namespaces::Refused => {
                let refuse = r#"echo 0 > /proc/sys/user/max_user_namespaces && exec "$@""#;
                let mut command = Command::new("unshare");
                command.args([
                    "--user",
                    "--map-root-user",
                    "sh",
                    "-c",
                    refuse,
                    "sh",
                    program,
                ]);
                command
            }
        };
        let built = Path::new(env!("CARGO_BIN_EXE_splitbrain"))
            .parent()
            .unwrap();
        let mut path = OsString::from(format!(
            "{}:{}:",
            self.path("bin").display(),
            built.display()
        ));
        path.push(std::env::var_os("PATH").unwrap());
        command.current_dir(self.folder.path()).env("PATH", path);
        command
    }

    /// Runs `splitbrain` with arguments that are separated by spaces.
    pub fn run(&self, namespaces: Namespaces, words: &str) -> Output {
        let mut command = self.command(namespaces, "splitbrain");
        command.args(words.split(' ')).output().unwrap()
    }

    /// The name and the points in each row of a table that `--csv` wrote.
    pub fn points(&self, table: &str) -> Vec<String> {
        let table = platforms::table::Table::read(&self.path(table)).unwrap();
        let points = table.column(&["points of 100"]).unwrap();
        let rows = table.rows();
        rows.map(|row| format!("{} {}", &row[0], &row[points]))
            .collect()
    }
}
