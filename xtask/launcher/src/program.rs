//! Chooses the program that runs a command in a checkout of the course.

use std::ffi::OsString;
use std::fs;
use std::path::Path;

/// A program that the launcher can build. Each takes longer to build than the one before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Program {
    /// Writes a learner's workspace.
    Start,
    /// Grades one submission, and knows the help of every command.
    Xtask,
    /// Has every command. It is built without its embedded copy of the course, so that editing an
    /// exercise does not trigger a rebuild.
    Splitbrain,
    /// `splitbrain` as it is given away: optimised, and with the course embedded.
    Release,
}

/// The commands that `xtask` does not run. A flag after a command's name limits the row to calls
/// with that flag.
const COMMANDS: &[(&str, Program)] = &[
    ("start", Program::Start),
    ("list", Program::Start),
    ("add-exercise", Program::Start),
    ("write-solution", Program::Start),
    ("grade --class", Program::Splitbrain),
    ("grade --final", Program::Splitbrain),
    // A spec or an overlay may ask for the student's own tests to be graded, as `--tests` does.
    ("grade --tests", Program::Splitbrain),
    ("grade --spec", Program::Splitbrain),
    ("grade --overlay", Program::Splitbrain),
    ("book", Program::Splitbrain),
    ("concepts", Program::Splitbrain),
    ("close", Program::Splitbrain),
    ("collect", Program::Splitbrain),
    ("hook", Program::Splitbrain),
    ("correct", Program::Splitbrain),
    ("exam", Program::Splitbrain),
    ("export", Program::Splitbrain),
    ("generate", Program::Splitbrain),
    ("hunt", Program::Splitbrain),
    ("mutants", Program::Splitbrain),
    ("new", Program::Splitbrain),
    ("similar", Program::Splitbrain),
    ("simulate-class", Program::Splitbrain),
    ("verify", Program::Splitbrain),
    ("dist", Program::Release),
];

impl Program {
    /// Returns the program for the `arguments` of `cargo xtask` in the checkout at `root`.
    pub fn choose(root: &Path, arguments: &[OsString]) -> Self {
        let Some((name, rest)) = arguments.split_first() else {
            return Self::Xtask;
        };
        let has_flag = |flag: &str| {
            let options = rest.iter().take_while(|word| *word != "--");
            options
                .map(|word| word.to_string_lossy())
                .any(|word| word.split('=').next() == Some(flag))
        };
        if has_flag("--help") || has_flag("-h") {
            return Self::Xtask;
        }
        let row = COMMANDS
            .iter()
            .find(|(command, _)| match command.split_once(' ') {
                Some((command, flag)) => name == command && has_flag(flag),
                None => name == command,
            });
        let grades = name == "grade" || name == "grade-own";
        match row {
            Some((_, program)) => *program,
            None if grades && asks_for_student_tests(&root.join("spec")) => Self::Splitbrain,
            None => Self::Xtask,
        }
    }
}

/// Whether a spec at or below `path` gives points for a student's own tests. None of ours does, but
/// an instructor may have changed that.
fn asks_for_student_tests(path: &Path) -> bool {
    if let Ok(entries) = fs::read_dir(path) {
        return entries
            .flatten()
            .any(|entry| asks_for_student_tests(&entry.path()));
    }
    let name = path.to_string_lossy();
    name.ends_with(".json")
        && !name.ends_with("schema.json")
        && fs::read(path)
            .is_ok_and(|text| String::from_utf8_lossy(&text).contains("student_tests_percent"))
}
