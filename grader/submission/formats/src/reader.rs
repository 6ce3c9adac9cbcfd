//! Where the reader of a report is, which decides the commands that the report may suggest.

/// The ways to start the course's program.
const PROGRAMS: [&str; 2] = [IN_WORKSPACE, "splitbrain"];
const IN_WORKSPACE: &str = "cargo xtask";

/// The reader of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reader {
    /// An instructor or an author, who types `program` to run the clone's or the installed program.
    Course {
        /// Either `cargo xtask` or `splitbrain`.
        program: &'static str,
    },
    /// A learner in a workspace from `start`.
    Learner,
    /// A student in a workspace from `export`.
    Student,
}

impl Reader {
    /// Returns a suggested `command` as this reader has to type it, or `None` if they do not have
    /// it. A workspace's `grade` takes none of the course's flags, so it does not count.
    pub fn adapt(self, command: &str) -> Option<String> {
        let arguments = PROGRAMS.iter().find_map(|it| command.strip_prefix(it))?;
        let verb = arguments.split_whitespace().next()?;
        let (program, verbs): (_, &[&str]) = match self {
            Self::Course { program } => (program, &["doctor", "grade", "verify", "why"]),
            Self::Learner => (IN_WORKSPACE, &["doctor", "replay", "why"]),
            Self::Student => (IN_WORKSPACE, &["why"]),
        };
        verbs
            .contains(&verb)
            .then(|| format!("{program}{arguments}"))
    }

    /// Returns what this reader can do in place of a command that they do not have.
    pub fn other_advice(self) -> Option<&'static str> {
        match self {
            Self::Course { .. } => None,
            Self::Learner => Some(
                "undo any changes to your copy of the course, and run `start` there to update \
                 this workspace",
            ),
            Self::Student => Some("show this report to your instructor"),
        }
    }
}
