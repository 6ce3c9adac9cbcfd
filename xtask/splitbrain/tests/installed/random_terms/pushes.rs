//! Lets the teams of a random term submit by pushing, and loses some of the evidence.

use rand::RngExt;
use rand::rngs::Xoshiro256PlusPlus;

use super::TEAMS;
use crate::downloads::Work;
use crate::school::{Namespaces, School};

/// What goes wrong with the pushes. Each mishap is given by a team, and the position of its attempt.
#[derive(Debug)]
pub struct Pushes {
    /// The log lacks this push.
    lost: (usize, usize),
    /// This push went to another branch.
    astray: (usize, usize),
}

impl Pushes {
    pub fn draw(rng: &mut Xoshiro256PlusPlus) -> Self {
        let team = rng.random_range(0..TEAMS.len());
        Self {
            lost: (team, rng.random_range(0..2)),
            astray: ((team + 1) % TEAMS.len(), rng.random_range(0..2)),
        }
    }

    /// Creates the teams' repositories in `folder`, each with at most `limit` attempts of its `work`.
    /// Returns the log, and the lines under `[git.counts]` that make up for the mishaps.
    pub fn write(
        &self,
        school: &School,
        folder: &str,
        work: &[Vec<Work>],
        limit: usize,
    ) -> (String, String) {
        let mut log = "repository,branch,commit,pushed at,previous\n".to_owned();
        let mut decisions = String::new();
        for (team, (name, attempts)) in TEAMS.iter().zip(work).enumerate() {
            let mut previous = "0".repeat(40);
            for (index, &(code, day)) in attempts.iter().enumerate().take(limit) {
                let branch = if (team, index) == self.astray {
                    "master"
                } else {
                    "main"
                };
                let commit = push(school, &format!("{folder}/{name}"), branch, code);
                let time = format!("2026-03-{day:02}T20:00:00Z");
                if (team, index) == self.lost {
                    decisions += &format!("'{name}/main@{commit}' = {time}\n");
                } else {
                    log += &format!("{name},{branch},{commit},{time},{previous}\n");
                }
                if branch == "main" {
                    previous = commit;
                } else {
                    decisions += &format!("'{name}/master' = true\n");
                }
            }
        }
        (log, decisions)
    }
}

/// Moves a `branch` of a bare `repository` to a commit with this `code`, and returns its id.
fn push(school: &School, repository: &str, branch: &str, code: &str) -> String {
    let script = r#"git init -q --bare "$GIT_DIR"
        tree=$(printf '100644 blob %s\tlib.rs\n' "$(printf %s "$2" | git hash-object -w --stdin)" | git mktree)
        commit=$(git -c user.name=a -c user.email=a@example.org commit-tree -m Work "$tree")
        git update-ref "refs/heads/$1" "$commit"
        printf %s "$commit""#;
    let mut shell = school.command(Namespaces::Allowed, "sh");
    shell
        .args(["-ec", script, "-", branch, code])
        .env("GIT_DIR", repository);
    shell.envs(["GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"].map(|it| (it, "2020-01-01T00:00:00Z")));
    let output = shell.output().unwrap();
    crate::check(&output, 0, "");
    String::from_utf8(output.stdout).unwrap()
}
