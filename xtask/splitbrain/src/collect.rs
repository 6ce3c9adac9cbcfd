//! `splitbrain collect`, which copies a class's repositories from GitHub, and adds their pushes to the log.

use std::collections::{BTreeSet, HashMap};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use classroom::{count, one_line};
use commands::args::CollectArgs;
use commands::exit::{Failure, SETUP_FAULT, SUCCESS};
use commands::output;
use gradebook::Rules;
use gradebook::rules::Inputs;
use jiff::Timestamp;
use platforms::download::push_log::{self, Push, as_cell, key};
use processes::parallel;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use verdict::private;

use crate::own_repository::{OwnRepository, is_repository, output_of};
use crate::term::{Location, is_archive};

/// How many repositories are collected at once. GitHub refuses many parallel requests.
const THREADS: usize = 4;

/// A repository in GitHub's list.
#[derive(Deserialize)]
struct Listed {
    name: String,
    clone_url: String,
}

/// An entry in the activity of a repository.
#[derive(Deserialize)]
struct Activity {
    before: String,
    after: String,
    #[serde(rename = "ref")]
    reference: String,
    timestamp: String,
    actor: Option<Actor>,
}

#[derive(Deserialize)]
struct Actor {
    login: String,
}

/// What collecting one repository has brought.
struct Collected {
    new_pushes: usize,
    /// The logged commits that neither GitHub nor the copy has.
    lost: Vec<String>,
}

pub fn run(arguments: &CollectArgs) -> Result<u8, Failure> {
    let location = Location::new(arguments.class.as_deref(), None, None)?;
    let rules = Rules::read(&location.rules).map_err(Failure::usage)?;
    let inputs = rules
        .listed_exercises()
        .filter_map(|name| rules.inputs(name));
    let wanted: BTreeSet<(PathBuf, String)> = inputs
        .filter(|it| is_for_repositories(it, &rules))
        .filter_map(|it| Some((it.download, it.prefix?.to_lowercase())))
        .collect();
    let Some(log) = rules.push_log().filter(|_| !wanted.is_empty()) else {
        return Err(Failure::usage(format!(
            "{} needs the section [git], and an exercise with `prefix` whose `download` is empty or has \
             repositories; docs/git.md has an example",
            location.rules.display()
        )));
    };

    // In any other order, a push during the listing could move a repository to a page that has been read.
    let organisation = &arguments.organisation;
    let listed: Vec<Listed> = ask_github(&format!(
        "orgs/{organisation}/repos?sort=full_name&per_page=100"
    ))
    .map_err(Failure::setup)?;
    let mut tasks = Vec::new();
    for folder in wanted
        .iter()
        .map(|(folder, _)| folder)
        .collect::<BTreeSet<_>>()
    {
        let is_wanted = |name: &str| {
            wanted
                .iter()
                .any(|(to, prefix)| to == folder && name.to_lowercase().starts_with(prefix))
        };
        let repositories: Vec<&Listed> = listed
            .iter()
            .filter(|it| is_wanted(&it.name) && !log.leaves_out(&it.name))
            .collect();
        if !repositories.is_empty() {
            let copies = prepare(folder).map_err(|error| {
                Failure::setup(format!("cannot create {}: {error}", folder.display()))
            })?;
            for repository in repositories {
                let copy = copies.get(&key(&repository.name)).cloned();
                let copy = copy.unwrap_or_else(|| folder.join(format!("{}.git", repository.name)));
                if copy.join(".git").is_dir() {
                    return Err(Failure::usage(format!(
                        "{} is a clone with a work tree, but `collect` keeps its own copies; move \
                         it out of that folder",
                        copy.display()
                    )));
                }
                tasks.push((repository, copy));
            }
        }
    }
    if tasks.is_empty() {
        return Err(Failure::usage(format!(
            "no repository of `{organisation}` begins with a `prefix` of {}; check both, and that `gh` \
             is logged in as an owner of the organisation",
            location.rules.display()
        )));
    }

    let unwritable =
        |error| Failure::setup(format!("cannot write {}: {error}", log.path.display()));
    push_log::append(&log.path, &[]).map_err(unwritable)?;
    let logged = push_log::read(&log.path).map_err(Failure::usage)?;
    let results = parallel::map(THREADS, &tasks, |(repository, copy)| {
        let known = logged.pushes.get(&key(&repository.name));
        collect(
            organisation,
            repository,
            copy,
            known.map_or(&[], Vec::as_slice),
            &log.path,
        )
    });

    let mut text = String::new();
    let mut new_pushes = 0;
    let mut failed = 0;
    for ((Listed { name, .. }, _), result) in tasks.iter().zip(results) {
        match result {
            Ok(collected) => {
                new_pushes += collected.new_pushes;
                for commit in collected.lost {
                    text += &format!("{name} no longer has the commit {commit}\n");
                }
            }
            Err(error) => {
                failed += 1;
                text += &format!(
                    "{name} could not be collected: {}\n",
                    one_line(&error.to_string())
                );
            }
        }
    }
    text += &format!(
        "Collected {} of {} repositories, and added {} to {}.\n",
        tasks.len() - failed,
        tasks.len(),
        count(new_pushes, "row"),
        log.path.display()
    );
    if failed > 0 {
        text += "Repeat this command before you grade.\n";
    }
    output::print(&text)?;
    Ok(if failed > 0 { SETUP_FAULT } else { SUCCESS })
}

/// Returns whether a download can take repositories. An exercise on a platform inherits the class's
/// prefix too, and its own folder may not have been downloaded yet.
fn is_for_repositories(inputs: &Inputs, rules: &Rules) -> bool {
    let entries = std::fs::read_dir(&inputs.download).into_iter().flatten();
    let visible = entries
        .flatten()
        .filter(|it| !it.file_name().as_encoded_bytes().starts_with(b"."));
    let paths: Vec<PathBuf> = visible.map(|it| it.path()).collect();
    let is_elsewhere = rules.common_download().is_some_and(|(download, prefix)| {
        download != inputs.download && inputs.prefix.as_deref() == Some(prefix)
    });
    !is_archive(&inputs.download)
        && (paths.is_empty() && !is_elsewhere || paths.iter().any(|it| is_repository(it)))
}

/// Makes `folder` private, and returns the copies in it by their keys. GitHub's names have no case.
fn prepare(folder: &Path) -> io::Result<HashMap<String, PathBuf>> {
    private::create_dir_all(folder)?;
    private::restrict(folder);
    let entries = std::fs::read_dir(folder)?.flatten();
    let copies = entries.filter(|it| is_repository(&it.path()));
    Ok(copies
        .map(|it| (key(&it.file_name().to_string_lossy()), it.path()))
        .collect())
}

/// Adds the pushes to a `repository` that are not `known` to the `log`, and updates its `copy`. If only
/// one of these steps works, the next class run notices that they disagree.
fn collect(
    organisation: &str,
    repository: &Listed,
    copy: &Path,
    known: &[Push],
    log: &Path,
) -> io::Result<Collected> {
    let new = new_pushes(organisation, &repository.name, known).and_then(|new| {
        push_log::append(log, &new)?;
        Ok(new)
    });

    let own = OwnRepository::at(copy);
    if !copy.join("objects").is_dir() {
        private::create_dir_all(copy)?;
        own.git(&["init", "--quiet", "--bare"], "")?;
    }
    own.git(&["config", "remote.origin.url", &repository.clone_url], "")?;
    // `gh` lends its login to git only on request.
    let fetch = |refs: &[&str]| {
        let login = [
            "-c",
            "credential.helper=",
            "-c",
            "credential.helper=!gh auth git-credential",
        ];
        own.git(
            &[&login, &["fetch", "--quiet", "--no-auto-gc"][..], refs].concat(),
            "",
        )
    };
    fetch(&[
        "--prune",
        "origin",
        "+refs/heads/*:refs/heads/*",
        "+refs/tags/*:refs/tags/*",
    ])?;

    // After a force push, a commit is on no branch, but GitHub may still hand it out by its id.
    let new = new?;
    let mut lost = own.keep(known.iter().chain(&new).map(|push| push.commit.as_str()))?;
    if !lost.is_empty() {
        for commit in &lost {
            // If this fails, the commit is reported as lost.
            let _ = fetch(&["origin", commit]);
        }
        lost = own.keep(lost.iter().map(String::as_str))?;
    }
    Ok(Collected {
        new_pushes: new.len(),
        lost,
    })
}

fn new_pushes(organisation: &str, name: &str, known: &[Push]) -> io::Result<Vec<Push>> {
    let mut pushes = Vec::new();
    for entry in ask_github::<Activity>(&format!(
        "repos/{organisation}/{name}/activity?direction=asc&per_page=100"
    ))? {
        let time: Timestamp = entry.timestamp.parse().map_err(io::Error::other)?;
        let reference = as_cell(&entry.reference);
        if !known
            .iter()
            .any(|it| it.time == time && it.commit == entry.after && it.reference == reference)
        {
            pushes.push(Push {
                repository: name.to_owned(),
                reference,
                commit: entry.after,
                time,
                previous: Some(entry.before),
                by: entry.actor.map(|actor| actor.login),
            });
        }
    }
    Ok(pushes)
}

/// Returns all pages of a list in GitHub's API.
fn ask_github<T: DeserializeOwned>(path: &str) -> io::Result<Vec<T>> {
    let json = output_of(Command::new("gh").args(["api", "--paginate", path]))?;
    let mut items = Vec::new();
    for page in serde_json::Deserializer::from_str(&json).into_iter::<Vec<T>>() {
        items.extend(page.map_err(|error| {
            io::Error::other(format!("GitHub's answer cannot be read: {error}"))
        })?);
    }
    Ok(items)
}
