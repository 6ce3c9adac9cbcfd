//! Answers a reasonable but wrong command line with the one that works.

use std::ffi::OsStr;
use std::path::Path;

use course::Course;
use verdict::submission::quoted;

use crate::args::Command;
use crate::exit::Failure;

/// The commands that take a list of exercises, and whose flags people guess.
const VERBS: [&str; 4] = ["grade", "verify", "mutants", "export"];

const HOW_TO_SET_THE_PASS_MARK: &str = "\nTo change the pass mark, write {\"passing_score\": 80} \
    into a file, and pass that file with `--spec`.";

const HOW_TO_SET_THE_WEIGHTS: &str = "\nTo change the weights, write them into a file such as \
    {\"criteria\": {\"NAME\": 26, \"OTHER\": 0}}, where 0 leaves a criterion out. Pass that file \
    with `--spec`, or name it in class.toml with `spec = \"FILE\"` under [exercises.EXERCISE].";

const GRADE_FINAL: Meaning = Meaning::new("compute the final marks", "grade", "--final");
const GRADE_SUBMISSION: Meaning = Meaning::new("grade one submission", "grade", "--submission");
const GRADE_CLASS: Meaning = Meaning::new("grade a whole class", "grade", "--class");
const GRADE_TESTS: Meaning = Meaning::new("run tests on the mutants", "grade", "--tests");
const GRADE_SPEC: Meaning = Meaning::new("grade with your spec", "grade", "--spec");
const GRADE_OVERLAY: Meaning = Meaning::new("grade with your overlay", "grade", "--overlay");
const GRADE_ROSTER: Meaning = Meaning::new("read a roster", "grade", "--roster");
const GRADE_OUTPUT: Meaning = Meaning::new("save the report", "grade", "--output");
const EXPORT_TO: Meaning = Meaning::new("write a workspace", "export", "--to");
const EXPORT_ZIP: Meaning = Meaning::new("write an autograder", "export", "--gradescope");
const EXPORT_PLAN: Meaning = Meaning::new("export a plan", "export", "--plan");
const EXPORT_SPEC: Meaning = Meaning::new("export with your spec", "export", "--spec");
const EXPORT_RULES: Meaning = Meaning::new("export with your specs", "export", "--rules");
const EXPORT_OVERLAY: Meaning = Meaning::new("export with your overlay", "export", "--overlay");

/// Something that the user may have wanted, with the command and the flag that do it.
#[derive(Clone, Copy)]
struct Meaning {
    purpose: &'static str,
    verb: &'static str,
    flag: &'static str,
}

impl Meaning {
    const fn new(purpose: &'static str, verb: &'static str, flag: &'static str) -> Self {
        Self {
            purpose,
            verb,
            flag,
        }
    }
}

/// A command line, with `--flag=value` split into two words.
#[derive(Clone)]
struct Line {
    program: &'static str,
    verb: &'static str,
    words: Vec<String>,
}

impl Line {
    /// Returns this process's command line, if it runs one of the [`VERBS`].
    fn of_process(program: &'static str) -> Option<Self> {
        let mut arguments = std::env::args_os().skip(1);
        let first = arguments.next()?;
        let verb = VERBS.into_iter().find(|verb| first == *verb)?;
        let mut words = Vec::new();
        for argument in arguments {
            let word = argument.to_string_lossy();
            match word.split_once('=') {
                // `--excel` needs its equals sign.
                Some((flag, value)) if flag.starts_with("--") && flag != "--excel" => {
                    words.extend([flag.to_owned(), value.to_owned()]);
                }
                _ => words.push(word.into_owned()),
            }
        }
        Some(Self {
            program,
            verb,
            words,
        })
    }

    fn replace(&mut self, word: &str, with: &[&str]) {
        if let Some(index) = self.words.iter().position(|other| other == word) {
            let with = with.iter().map(ToString::to_string);
            self.words.splice(index..=index, with);
        }
    }

    /// Returns a line of an error message that suggests this command.
    fn suggest(&self, purpose: &str) -> String {
        let mut words = vec![self.program.to_owned(), self.verb.to_owned()];
        words.extend(self.words.iter().map(|word| quoted(word)));
        format!("\nTo {purpose}: {}", words.join(" "))
    }
}

/// Fails if this process's arguments name a command that does not exist, but whose purpose is
/// clear.
pub(crate) fn refuse_guessed_command(program: &str) -> Result<(), Failure> {
    let verb = std::env::args_os().skip(1).find(|word| word != "help");
    let verb = verb.unwrap_or_default().to_string_lossy().into_owned();
    match advice_on_command(program, &verb) {
        Some(advice) => Err(Failure::usage(format!(
            "there is no command `{verb}`.{advice}"
        ))),
        None => Ok(()),
    }
}

fn advice_on_command(program: &str, verb: &str) -> Option<String> {
    let class = format!("{program} grade EXERCISE --class FOLDER");
    Some(match verb {
        "marks" | "mark" | "final" | "finals" | "final-marks" | "final-grades" => {
            format!(
                "\nTo {}: {program} grade --final marks.csv",
                GRADE_FINAL.purpose
            )
        }
        "feedback" => format!("\nTo write feedback for a class: {class} --feedback feedback.zip"),
        "class" | "regrade" => format!("\nTo {}: {class}", GRADE_CLASS.purpose),
        "grades" | "gradebook" | "results" | "report" | "overview" => {
            format!("\nTo see the results of a class: {class} --html class.html --csv grades.csv")
        }
        "spec" | "specs" | "rubric" | "weights" | "criteria" => format!(
            "\nAn exercise's criteria are in its handout, crates/EXERCISE/README.md, and in \
             spec/EXERCISE/spec.json.{HOW_TO_SET_THE_WEIGHTS}"
        ),
        "show" | "info" => format!(
            "\nTo see the exercises: {program} list\n\
             To see an exercise's criteria and points: {program} grade EXERCISE\n\
             To see the results of a class: {class} --html class.html"
        ),
        _ => return None,
    })
}

/// Fails if the command has a flag that it does not know, but whose purpose is clear.
pub(crate) fn refuse_guessed_flag(program: &'static str) -> Result<(), Failure> {
    let Some(line) = Line::of_process(program) else {
        return Ok(());
    };
    let count = |flag: &str| line.words.iter().filter(|word| *word == flag).count();
    if count("--spec") > 1 {
        return Err(Failure::usage(
            "`--spec` takes one file; to use several, name each of them in class.toml with `spec = \
             \"FILE\"` under [exercises.EXERCISE], or put them into a folder as EXERCISE.json and \
             pass that folder with `--overlay`",
        ));
    }
    if count("--final") > 0 && count("--spec") + count("--overlay") > 0 {
        return Err(Failure::usage(format!(
            "`--final` takes no spec or overlay, because it uses those that each exercise was \
             graded with.\nTo change one, first grade its exercise again: {program} grade EXERCISE \
             --class FOLDER --spec FILE"
        )));
    }
    for flag in line.words.iter().take_while(|word| *word != "--") {
        if let Some(advice) = advice_on_flag(line.clone(), flag) {
            let verb = line.verb;
            return Err(Failure::usage(format!(
                "`{verb}` has no option `{flag}`.{advice}"
            )));
        }
    }
    Ok(())
}

fn advice_on_flag(mut line: Line, flag: &str) -> Option<String> {
    if let Some(meaning) = meaning_of_flag(line.verb, flag) {
        let value = line.words.iter().skip_while(|word| *word != flag).nth(1);
        let is_file = value.is_some_and(|it| it.ends_with(".json") || Path::new(it).exists());
        if meaning.flag == GRADE_SPEC.flag && !is_file {
            return Some(HOW_TO_SET_THE_WEIGHTS.to_owned());
        }
        let has_value = value.is_some_and(|it| !it.starts_with('-'));
        line.verb = meaning.verb;
        if meaning.flag == GRADE_FINAL.flag && !has_value {
            line.replace(flag, &[meaning.flag, "marks.csv"]);
        } else {
            line.replace(flag, &[meaning.flag]);
        }
        return Some(line.suggest(meaning.purpose));
    }
    let (purpose, replacement): (&str, &[&str]) = match (line.verb, flag) {
        (_, "--exercise" | "--package" | "-p") => ("choose an exercise, just name it", &[]),
        (_, "--all" | "--workspace") => ("choose all exercises, name none", &[]),
        ("grade", "--json") => ("get the report as JSON", &["--format", "json"]),
        ("mutants", "--list") => ("run and list the mutants", &[]),
        (_, "--pass-mark" | "--passing-score" | "--threshold") => {
            return Some(HOW_TO_SET_THE_PASS_MARK.to_owned());
        }
        (
            "grade" | "export",
            "--skip" | "--exclude" | "--without" | "--drop" | "--criteria" | "--weight",
        ) => {
            return Some(HOW_TO_SET_THE_WEIGHTS.to_owned());
        }
        _ => return None,
    };
    line.replace(flag, replacement);
    Some(line.suggest(purpose))
}

fn meaning_of_flag(verb: &str, flag: &str) -> Option<Meaning> {
    Some(match (verb, flag) {
        ("export", "--output" | "--out" | "-o" | "--dir") => EXPORT_TO,
        ("export", "--weights" | "--rubric" | "--config") => EXPORT_SPEC,
        ("grade", "--weights" | "--rubric" | "--config") => GRADE_SPEC,
        ("grade", "--student" | "--solution" | "--file" | "--path") => GRADE_SUBMISSION,
        ("grade", "--students" | "--submissions") => GRADE_CLASS,
        ("grade", "--marks" | "--final-marks") => GRADE_FINAL,
        ("grade", "--out" | "-o" | "--report") => GRADE_OUTPUT,
        ("verify" | "mutants", "--submission") => GRADE_SUBMISSION,
        ("verify" | "mutants", "--class") => GRADE_CLASS,
        ("verify" | "mutants", "--tests") => GRADE_TESTS,
        ("verify" | "mutants", "--spec") => GRADE_SPEC,
        ("verify" | "mutants", "--overlay") => GRADE_OVERLAY,
        _ => return None,
    })
}

/// Fails if a path or a plan is given in the place of an exercise.
pub(crate) fn refuse_misplaced_words(
    command: &Command,
    program: &'static str,
    course: &Course,
) -> Result<(), Failure> {
    let exercises = match command {
        Command::Grade(arguments) => &arguments.exercises,
        Command::Verify(arguments) => &arguments.exercises,
        Command::Mutants(arguments) => &arguments.exercises,
        Command::Export(arguments) => &arguments.exercises,
        _ => return Ok(()),
    };
    let Some(line) = Line::of_process(program) else {
        return Ok(());
    };
    // The command itself reports a name that is merely misspelled.
    let mut unknown: Vec<&str> = exercises.iter().map(String::as_str).collect();
    unknown.retain(|word| course.package_of(word).is_err());

    match suggestions(line, &unknown, course) {
        Some(suggestions) => Err(Failure::usage(format!(
            "there is no exercise called `{}`.{suggestions}",
            unknown[0]
        ))),
        None => Ok(()),
    }
}

/// Corrects all the `unknown` words, and suggests a command for each meaning of the last one.
fn suggestions(mut line: Line, unknown: &[&str], course: &Course) -> Option<String> {
    let mut suggestions = None;
    let mut first_submission: Option<&str> = None;
    for word in unknown {
        if *word == "help" {
            line.words = vec!["--help".to_owned()];
            return Some(line.suggest("see the options"));
        }
        if let Some(package) = exercise_at(word, course) {
            let is_named = line.words.iter().any(|other| other == package);
            line.replace(word, (!is_named).then_some(package).as_slice());
            suggestions = Some(line.suggest("run this command, name a whole exercise"));
            continue;
        }

        if line.verb == "grade" && ["final", "marks"].contains(word) && !Path::new(word).exists() {
            return advice_on_command(line.program, word);
        }

        let meanings = meanings_of_word(&line, word, course)?;
        if meanings.iter().any(|it| it.flag == GRADE_SUBMISSION.flag) {
            // Several submissions usually come from a pattern such as `students/*`.
            if let Some(first) = first_submission {
                let folder = Path::new(first).with_file_name(".");
                line.replace(GRADE_SUBMISSION.flag, &[GRADE_CLASS.flag]);
                line.replace(first, &[folder.components().as_path().to_str()?]);
                line.replace(word, &[]);
                suggestions = Some(line.suggest(GRADE_CLASS.purpose));
                continue;
            }
            first_submission = Some(word);
        }

        let correct = |meaning: &Meaning| {
            let mut line = line.clone();
            line.verb = meaning.verb;
            line.replace(word, &[meaning.flag, word]);
            line
        };
        let lines = meanings.iter().map(|it| correct(it).suggest(it.purpose));
        suggestions = Some(lines.collect());
        line = correct(&meanings[0]);
    }
    suggestions
}

/// Returns the exercise whose own folders contain the path `word`, or that has such a mutant.
fn exercise_at<'a>(word: &str, course: &'a Course) -> Option<&'a str> {
    let path = Path::new(word).canonicalize().unwrap_or_default();
    let contains = |folder: &Path| folder.canonicalize().is_ok_and(|it| path.starts_with(it));
    course.written().into_iter().find(|name| {
        let folder = course.folder_of(name);
        contains(&folder)
            || contains(&course.spec_folder().join(name))
            || folder.join(format!("mutants/{word}.patch")).is_file()
    })
}

/// Returns what `word` may be, starting with the most likely meaning.
fn meanings_of_word(line: &Line, word: &str, course: &Course) -> Option<&'static [Meaning]> {
    let path = Path::new(word);
    let extension = path.extension().and_then(OsStr::to_str);
    let has_spec = |name: &&str| {
        path.join(format!("{name}.json")).is_file() || path.join(name).join("spec.json").is_file()
    };
    let is_overlay = course.written().iter().any(has_spec);

    if line.verb == "export" {
        let destinations = [EXPORT_TO.flag, EXPORT_ZIP.flag];
        let has_destination = line.words.iter().any(|it| destinations.contains(&&**it));
        return Some(match extension {
            _ if course.outline().exercises_of(word).is_some() => &[EXPORT_PLAN],
            _ if is_overlay => &[EXPORT_OVERLAY],
            Some("json") => &[EXPORT_SPEC],
            Some("toml") => &[EXPORT_RULES],
            _ if has_destination => return None,
            Some("zip") => &[EXPORT_ZIP],
            _ => &[EXPORT_TO],
        });
    }

    Some(match extension {
        _ if !path.exists() => return None,
        _ if is_overlay => &[GRADE_OVERLAY],
        Some("json") => &[GRADE_SPEC],
        Some("csv") => &[GRADE_ROSTER],
        _ if line.verb == "mutants" => &[GRADE_TESTS, GRADE_SUBMISSION],
        Some("rs") => &[GRADE_SUBMISSION],
        _ if path.join("src").is_dir() => &[GRADE_SUBMISSION],
        _ => &[GRADE_CLASS, GRADE_SUBMISSION],
    })
}

/// Suggests this process's command with `--class` in the place of `--submission`.
pub(crate) fn suggest_class(program: &'static str) -> String {
    Line::of_process(program).map_or_else(String::new, |mut line| {
        line.replace(GRADE_SUBMISSION.flag, &[GRADE_CLASS.flag]);
        line.suggest(GRADE_CLASS.purpose)
    })
}
