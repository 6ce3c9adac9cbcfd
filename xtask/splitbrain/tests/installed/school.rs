//! A small course in a temporary folder, for tests that grade a class.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use course::Course;
use platforms::table::{Row, Table};
use test_support::files::{copy_texts, write};

use crate::{check, checkout};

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
        let school = Self::with_exercises(&["leases"]);
        let course = Course::find(school.folder.path()).unwrap();
        let spec = course.exercise("leases").unwrap().spec_path();
        let sockets =
            r#"{"policy_exceptions": [{"allow": "network", "reason": "A server listens."}],"#;
        let text = fs::read_to_string(&spec).unwrap().replacen('{', sockets, 1);
        fs::write(spec, text).unwrap();
        school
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
                command.args(["--user", "--map-root-user"]);
                command.args(["sh", "-c", refuse, "sh", program]);
                command
            }
        };
        let built = Path::new(env!("CARGO_BIN_EXE_splitbrain")).with_file_name("");
        let path = std::env::var_os("PATH").unwrap();
        let folders = [self.path("bin"), built].into_iter();
        let path = std::env::join_paths(folders.chain(std::env::split_paths(&path))).unwrap();
        command.current_dir(self.folder.path()).env("PATH", path);
        command
    }

    /// Runs `splitbrain` with arguments that are separated by spaces.
    pub fn run(&self, words: &str) -> Output {
        let mut command = self.command(Namespaces::Allowed, "splitbrain");
        command.args(words.split(' ')).output().unwrap()
    }

    /// Runs `splitbrain`, checks its exit code and what it `says`, and returns its standard output.
    #[track_caller]
    pub fn check(&self, words: &str, code: i32, says: &str) -> String {
        let output = self.run(words);
        check(&output, code, says);
        String::from_utf8(output.stdout).unwrap()
    }

    #[track_caller]
    pub fn succeed(&self, words: &str) {
        self.check(words, 0, "");
    }

    /// Runs `grade` with these arguments, and checks its output and the points in all exercises.
    #[track_caller]
    pub fn grade(&self, words: &str, says: &str, points: &[&str]) {
        self.check(&format!("grade {words} --csv all.csv"), 0, says);
        assert_eq!(self.points("all.csv"), points);
    }

    /// Works like [`check`](Self::check) for `grade --final marks.csv` with more `flags`.
    #[track_caller]
    pub fn marks(&self, flags: &str, code: i32, says: &str) -> String {
        self.check(
            format!("grade --final marks.csv {flags}").trim_end(),
            code,
            says,
        )
    }

    /// Returns the given `columns` of each row in a file, joined by commas.
    pub fn rows(&self, file: &str, columns: &[&str]) -> Vec<String> {
        rows(&self.read(file), columns)
    }

    /// The name and the points in each row of a table that `--csv` wrote.
    pub fn points(&self, file: &str) -> Vec<String> {
        let rows = self.rows(file, &["name", "points of 100"]);
        rows.iter().map(|row| row.replace(',', " ")).collect()
    }
}

/// Returns the given `columns` of each row, joined by commas.
pub fn rows(table: &str, columns: &[&str]) -> Vec<String> {
    let table = Table::from_bytes(table.as_bytes()).unwrap();
    let column = |name: &&str| table.column(&[name]).expect(name);
    let cells = |row: Row<'_>| {
        let cells: Vec<&str> = columns.iter().map(|name| &row[column(name)]).collect();
        cells.join(",")
    };
    table.rows().map(cells).collect()
}
