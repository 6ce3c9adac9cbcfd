//! Parses the command line.

use std::ffi::OsString;
use std::path::PathBuf;

use formats::text::nearest;
use lexopt::{Arg, Parser, ValueExt};

use crate::exit::Failure;
use crate::replay;

const FOR_LEARNERS: &str = "\
grade [EXERCISE] [--verbose]      Run the hidden tests, and record the grade
  solution [EXERCISE]               After a pass, put the reference solution beside your code
  hunt [EXERCISE] [NUMBER]          Find the mistake in a running cluster, without seeing its code
  book [--open]                     Build the lessons and handouts for the browser
  doctor                            Check whether this machine can grade";
const FOR_A_CLASS: &str = "submit [EXERCISE]                 Write your submission as a zip file";

pub fn help(is_learners: bool) -> String {
    let finishing = if is_learners {
        FOR_LEARNERS
    } else {
        FOR_A_CLASS
    };
    format!(
        "\
Usage: cargo xtask COMMAND [EXERCISE]

  list                              Show the exercises with their numbers, and your projects
  next [EXERCISE]                   Show the next exercise and its lesson, or switch to EXERCISE
  check [EXERCISE] [--step N] [--all] [--github]
                                    Check the grader's rules and the prototype, and run the public
                                    tests and stories; --step stops at that step of the lesson;
                                    --github checks all started exercises, for GitHub Actions
  watch [EXERCISE]                  Check whenever you save a file, with keys for hints and for
                                    moving on to the next exercise
  replay [EXERCISE] [TEST|STORY|SEED] [--debugger gdb|lldb|editor] [--all]
                                    Rerun a failure, with your code's output and a backtrace;
                                    --all prints the whole schedule of a simulation
  hint [EXERCISE] [SECTION]         Narrow down the first failure, or show one more hint for a
                                    section (1.4) or a criterion of your report (merging)
  why [EXERCISE] [SECTION|STORY]    Show what goes wrong without a rule, and try it on your code
  play [EXERCISE] [--web [--port PORT]] [--seed SEED]
                                    Run a cluster of your code and control its network; --web uses
                                    the browser, and --seed starts from a failing run
  quiz [EXERCISE | CHAPTER]         Answer the questions of a handout or a chapter
  progress [--add REPORT.json] [--json]
                                    Show your progress; --add records the grade from a report
  {finishing}
  project NAME                      Create a crate in which you test a protocol of your own; check,
                                    watch, replay, play and why accept it in place of an exercise
  reset EXERCISE                    Restore the starter code, and keep a copy of your version

If you leave out EXERCISE, the command uses the exercise whose folder you are in. Outside such a
folder, it uses the exercise that you worked on last, or else the first unfinished one.

Exit codes: 0 success; 1 your code is at fault; 2 the command is wrong, or an input is above its
limit; 3 the machine or the workspace is at fault; 70 a bug in this program.
"
    )
}

const COMMANDS: [&str; 18] = [
    "check", "watch", "hint", "quiz", "progress", "submit", "reset", "replay", "next", "play",
    "why", "grade", "solution", "book", "hunt", "project", "list", "doctor",
];
/// The commands that only the course's checkout has.
const COURSE_COMMANDS: [&str; 15] = [
    "concepts",
    "close",
    "collect",
    "hook",
    "correct",
    "dist",
    "exam",
    "export",
    "generate",
    "mutants",
    "new",
    "similar",
    "simulate-class",
    "start",
    "verify",
];
/// The main options that only the `grade` of the course's checkout has.
const COURSE_GRADE_OPTIONS: [&str; 4] = ["class", "final", "submission", "tests"];

#[derive(Debug, PartialEq, Eq)]
pub struct Request {
    pub command: Command,
    pub exercise: Option<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Command {
    Check {
        all: bool,
        step: Option<usize>,
    },
    CheckOnGithub,
    Watch,
    Hint {
        section: Option<String>,
    },
    Quiz,
    List,
    Progress {
        reports: Vec<PathBuf>,
        json: bool,
    },
    Submit,
    Reset,
    Replay(replay::Request),
    Next,
    Play {
        seed: Option<String>,
        web: bool,
        port: Option<u16>,
    },
    Why {
        story: Option<String>,
    },
    Hunt {
        number: Option<String>,
    },
    Grade {
        verbose: bool,
    },
    Solution,
    Doctor,
    Project {
        name: String,
    },
    Book {
        open: bool,
    },
}

impl Command {
    /// Whether it works on a student's own project too.
    pub fn accepts_a_project(&self) -> bool {
        matches!(
            self,
            Self::Check { .. }
                | Self::Watch
                | Self::Replay(_)
                | Self::Play { .. }
                | Self::Why { .. }
        )
    }

    /// Whether it may compile an exercise in the workspace.
    pub fn builds(&self) -> bool {
        match self {
            Self::Check { .. }
            | Self::CheckOnGithub
            | Self::Watch
            | Self::Submit
            | Self::Replay(_)
            | Self::Play { .. }
            | Self::Why { .. }
            | Self::Grade { .. } => true,
            Self::Hint { section } => section.is_none(),
            Self::Quiz
            | Self::List
            | Self::Progress { .. }
            | Self::Reset
            | Self::Next
            | Self::Hunt { .. }
            | Self::Solution
            | Self::Doctor
            | Self::Project { .. }
            | Self::Book { .. } => false,
        }
    }
}

impl Request {
    /// Treats a lone argument as the exercise if it names one. The parser cannot tell, because an
    /// id such as `5.2.11-a` looks like a section or a seed, and a name looks like a story.
    pub fn prefer_exercise(&mut self, is_exercise: impl Fn(&str) -> bool) {
        if let Command::Hint { section: word }
        | Command::Replay(replay::Request { wanted: word, .. })
        | Command::Hunt { number: word }
        | Command::Why { story: word } = &mut self.command
            && self.exercise.is_none()
        {
            self.exercise = word.take_if(|word| is_exercise(word));
        }
    }
}

/// Parses the arguments, and returns `None` if they ask for help.
pub fn parse(arguments: impl IntoIterator<Item = OsString>) -> Result<Option<Request>, Failure> {
    parse_request(Parser::from_args(arguments))
        .map_err(|error| Failure::usage(format!("{error}; see `cargo xtask --help`")))
}

fn parse_request(mut parser: Parser) -> Result<Option<Request>, lexopt::Error> {
    let name = match parser.next()? {
        None | Some(Arg::Short('h') | Arg::Long("help")) => return Ok(None),
        Some(Arg::Value(name)) => name.string()?,
        Some(other) => return Err(other.unexpected()),
    };
    if COURSE_COMMANDS.contains(&name.as_str()) {
        return Err(belongs_to_the_course(&name));
    }

    // Collect the options and the positional words.
    let mut words = Vec::new();
    let mut all = false;
    let mut step = None;
    let mut github = false;
    let mut reports = Vec::new();
    let mut seed = None;
    let mut web = false;
    let mut open = false;
    let mut debugger = None;
    let mut port = None;
    let mut json = false;
    let mut verbose = false;
    while let Some(argument) = parser.next()? {
        match (name.as_str(), argument) {
            (_, Arg::Short('h') | Arg::Long("help")) => return Ok(None),
            ("check" | "replay", Arg::Long("all")) => all = true,
            ("check", Arg::Long("step")) => step = Some(parser.value()?.parse()?),
            ("check", Arg::Long("github")) => github = true,
            ("grade", Arg::Long("verbose")) => verbose = true,
            ("progress", Arg::Long("add")) => reports.extend(parser.values()?.map(PathBuf::from)),
            ("progress", Arg::Long("json")) => json = true,
            ("play", Arg::Long("seed")) => seed = Some(parser.value()?.string()?),
            ("play", Arg::Long("web")) => web = true,
            ("play", Arg::Long("port")) => port = Some(parser.value()?.parse()?),
            ("replay", Arg::Long("debugger")) => debugger = Some(parser.value()?.parse()?),
            ("book", Arg::Long("open")) => open = true,
            ("grade", Arg::Long(option)) if COURSE_GRADE_OPTIONS.contains(&option) => {
                return Err(belongs_to_the_course(&format!("grade --{option}")));
            }
            (_, Arg::Value(word)) => words.push(word.string()?),
            (_, other) => return Err(other.unexpected()),
        }
    }

    // Some commands take a detail after the exercise, such as a section.
    if name == "hint" && words.len() > 2 {
        // The name of a criterion may have several words.
        let section = words.split_off(1).join(" ");
        words.push(section);
    }
    // Sections and seeds begin with a digit.
    let is_number = |word: &String| word.starts_with(|first: char| first.is_ascii_digit());
    let has_detail = words.len() == 2 || words.last().is_some_and(is_number);
    let mut take_detail = || if has_detail { words.pop() } else { None };
    let command = match name.as_str() {
        "help" => return Ok(None),
        "check" if github && step.is_some() => return Err("`--github` checks all steps".into()),
        "check" if github => Command::CheckOnGithub,
        "check" => Command::Check { all, step },
        "watch" => Command::Watch,
        "hint" => Command::Hint {
            section: take_detail(),
        },
        "list" => Command::List,
        "quiz" => Command::Quiz,
        "progress" => Command::Progress { reports, json },
        "submit" => Command::Submit,
        "reset" => Command::Reset,
        "replay" => Command::Replay(replay::Request {
            wanted: words.pop(),
            all,
            debugger,
        }),
        "next" => Command::Next,
        "play" if port.is_some() && !web => return Err("`--port` needs `--web`".into()),
        "play" => Command::Play { seed, web, port },
        "why" => Command::Why { story: words.pop() },
        "hunt" => Command::Hunt {
            number: take_detail(),
        },
        "grade" => Command::Grade { verbose },
        "solution" => Command::Solution,
        "doctor" => Command::Doctor,
        "book" => Command::Book { open },
        "project" => Command::Project {
            name: words
                .first()
                .cloned()
                .ok_or("name the new project, as in `cargo xtask project chain-replication`")?,
        },
        _ => {
            let advice = nearest(&name, COMMANDS).map(|near| format!(" (did you mean `{near}`?)"));
            return Err(format!("unknown command `{name}`{}", advice.unwrap_or_default()).into());
        }
    };

    // At most the exercise's name may be left over.
    let takes_a_name = !matches!(
        command,
        Command::Book { .. } | Command::Doctor | Command::List | Command::Progress { .. }
    );
    if let Some(word) = words.get(usize::from(takes_a_name)) {
        return Err(format!("unexpected argument `{word}`").into());
    }
    let exercise = words.pop();
    if command == Command::Reset && exercise.is_none() {
        return Err("name the exercise to reset".into());
    }
    Ok(Some(Request { command, exercise }))
}

fn belongs_to_the_course(command: &str) -> lexopt::Error {
    format!("`{command}` works only in a clone of the course, and this is a workspace").into()
}

#[cfg(test)]
mod tests {
    use super::{Command, Request, parse};

    fn parsed(line: &str) -> Result<Option<Request>, String> {
        parse(line.split_whitespace().map(Into::into)).map_err(|failure| failure.message)
    }

    #[test]
    fn a_section_is_not_taken_for_an_exercise() {
        let hint = |exercise: Option<&str>, section: Option<&str>| {
            let section = section.map(str::to_owned);
            Ok(Some(Request {
                command: Command::Hint { section },
                exercise: exercise.map(str::to_owned),
            }))
        };
        assert_eq!(parsed("hint 1.4"), hint(None, Some("1.4")));
        assert_eq!(
            parsed("hint EX00 wire format"),
            hint(Some("EX00"), Some("wire format"))
        );
        assert_eq!(parsed("hint raft-core"), hint(Some("raft-core"), None));
        assert_eq!(
            parsed("hint EX02 voting"),
            hint(Some("EX02"), Some("voting"))
        );
    }

    #[test]
    fn a_wrong_command_line_names_the_wrong_word() {
        for (line, expected) in [
            ("chekc", "unknown command `chekc` (did you mean `check`?)"),
            ("export --to x", "`export` works only in a clone"),
            ("grade --class x", "`grade --class` works only in a clone"),
            ("check a b", "unexpected argument `b`"),
            ("progress a", "unexpected argument `a`"),
            ("project", "name the new project"),
            (
                "project chain replication",
                "unexpected argument `replication`",
            ),
            ("reset", "name the exercise to reset"),
            ("play --port 8000", "`--port` needs `--web`"),
            ("play --web --port 70000", "cannot parse argument \"70000\""),
            ("quiz --all", "invalid option '--all'"),
        ] {
            let message = parsed(line).unwrap_err();
            assert!(message.starts_with(expected), "{line}: {message}");
        }
    }
}
