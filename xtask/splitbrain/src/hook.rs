//! `splitbrain hook`, a git server's `post-receive` hook, which logs a push and then answers it.
//!
//! The student reads all that this prints. The tests therefore run in another process, whose errors may
//! name other students and go to a file.

use std::error::Error;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;
use std::process::Command;
use std::{env, path};

use commands::args::HookArgs;
use commands::exit::{Failure, SETUP_FAULT, SUCCESS};
use gradebook::Rules;
use gradebook::rules::Git;
use jiff::Timestamp;
use platforms::download::push_log::{self, BRANCHES, Push, TAGS, is_nothing};
use verdict::private;

use crate::own_repository::OwnRepository;
use crate::term::GRADEBOOK;

/// The file beside `class.toml` that gets the errors. It also lets one push be tested at a time.
const ERRORS: &str = "hook.log";

/// Where Gitolite, GitLab, Gitea, a web server and SSH name the account that has pushed.
const ACCOUNT_VARIABLES: [&str; 5] = [
    "GL_USER",
    "GL_USERNAME",
    "GITEA_PUSHER_NAME",
    "REMOTE_USER",
    "USER",
];

pub fn run(arguments: &HookArgs) -> Result<u8, Failure> {
    let time = Timestamp::now();
    let rules = path::absolute(&arguments.class).map_err(Failure::usage)?;
    let folder = env::current_dir().map_err(Failure::setup)?;
    let mut updates = Vec::new();
    io::stdin()
        .read_to_end(&mut updates)
        .map_err(Failure::setup)?;
    let pushes = parse(&String::from_utf8_lossy(&updates), &folder, time);

    // Log everything first, since the student may not wait for the answer.
    let (logged, others): (Vec<Push>, Vec<Push>) = pushes.into_iter().partition(|it| {
        [BRANCHES, TAGS]
            .iter()
            .any(|start| it.reference.starts_with(start))
    });
    let appended = push_log::append(&Git::find_log(&rules), &logged);
    // A push with --mirror may just have deleted the refs that keep earlier commits.
    let ids = logged
        .iter()
        .chain(&others)
        .flat_map(|it| it.previous.iter().chain([&it.commit]));
    if let Err(error) = OwnRepository::at(&folder).keep(ids.map(String::as_str)) {
        note_error(&rules, &error);
    }
    if let Err(error) = appended {
        note_error(&rules, &error);
        say("The time of your push could not be recorded. Please tell your instructor now.\n");
        return Ok(SETUP_FAULT);
    }
    if logged.is_empty() {
        return Ok(SUCCESS);
    }
    say("Your push is recorded.\n");

    if let Err(error) = answer(&rules, &folder, &logged) {
        note_error(&rules, &*error);
        say("It could not be tested now, which costs you nothing.\n");
    }
    Ok(SUCCESS)
}

/// Parses the lines that git gives to the hook of the repository in `folder`.
fn parse(updates: &str, folder: &Path, time: Timestamp) -> Vec<Push> {
    let repository = folder.file_name().unwrap_or_default().to_string_lossy();
    let mut accounts = ACCOUNT_VARIABLES.iter().flat_map(env::var);
    let by = accounts.find(|name| !name.is_empty());
    let pushes = updates.lines().filter_map(|line| {
        let [previous, commit, reference] = line.splitn(3, ' ').collect::<Vec<_>>()[..] else {
            return None;
        };
        Some(Push {
            repository: repository.to_string(),
            reference: reference.to_owned(),
            commit: commit.to_owned(),
            time,
            previous: Some(previous.to_owned()),
            by: by.clone(),
        })
    });
    pushes.collect()
}

/// Has `grade --push` answer the push to the graded branch of the repository in `folder`, if there is one.
fn answer(rules: &Path, folder: &Path, pushes: &[Push]) -> Result<(), Box<dyn Error>> {
    let read = Rules::read(rules)?;
    let git = read.git().ok_or("class.toml needs the section [git]")?;
    let graded = format!("{BRANCHES}{}", git.branch);
    let Some(push) = pushes.iter().find(|it| it.reference == graded) else {
        say(&crate::push::not_graded(git));
        return Ok(());
    };
    if is_nothing(&push.commit) {
        return Ok(());
    }

    let errors = open_errors(rules)?;
    if errors.try_lock().is_err() {
        say("Other pushes are being tested first. You need not wait.\n");
        errors.lock()?;
    }
    let mut grade = Command::new(env::current_exe()?);
    grade
        .args(["grade", "--class"])
        .arg(folder.with_file_name(""));
    grade.arg("--rules").arg(rules);
    grade
        .arg("--gradebook")
        .arg(rules.with_file_name(GRADEBOOK));
    grade.args(["--push", &push.repository, &git.branch]);
    // The grader must not take the student's repository for its own.
    for (name, _) in env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("GIT_")) {
        grade.env_remove(name);
    }
    grade
        .current_dir(rules.with_file_name(""))
        .stderr(errors.try_clone()?);
    let status = grade.status()?;
    // A process that the grader has left behind would otherwise hold the lock.
    errors.unlock()?;
    if !status.success() {
        return Err(format!("testing a push to {} ended with {status}", push.repository).into());
    }
    Ok(())
}

fn open_errors(rules: &Path) -> io::Result<File> {
    let path = rules.with_file_name(ERRORS);
    drop(private::open(&path)?);
    File::options().append(true).open(path)
}

/// Writes an error where only the instructor reads it. If that fails too, there is no other place.
fn note_error(rules: &Path, error: &dyn Error) {
    let _ = open_errors(rules)
        .and_then(|mut file| writeln!(file, "{:.0} error: {error}", Timestamp::now()));
}

/// Prints a message at once. A student who has hung up must not stop the hook.
fn say(text: &str) {
    let _ = io::stdout().write_all(text.as_bytes());
}
