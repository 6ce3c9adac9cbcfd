//! Tells the instructor what to do after a class run.

use std::path::Path;

use classroom::{Closed, Entry, Results, Setup, Standings, count, local_time};
use jiff::Timestamp;
use sandbox::tools::command;
use verdict::submission::quoted;

use crate::downloads::Download;
use crate::term::Location;

/// The state of a term after a run.
pub struct NextSteps<'a> {
    pub location: &'a Location,
    pub setup: &'a Setup,
    pub results: &'a Results,
    pub has_doubts: bool,
    pub now: Timestamp,
}

impl NextSteps<'_> {
    /// Lists the steps in the order in which to take them. `missing` are the downloads that the rules
    /// name, but that do not exist yet.
    pub fn text(&self, uploads: &[String], missing: &[Download]) -> String {
        let mut steps = Vec::new();
        if self.has_doubts {
            steps.push("Settle what needs your attention, and repeat this command.".to_owned());
        }
        steps.extend_from_slice(uploads);
        steps.extend(self.results.graded().filter_map(|it| self.closing(it)));
        for download in missing {
            steps.push(format!(
                "To grade {}, save the submissions as {}, and repeat this command.",
                download.exercises.join(" and "),
                download.inputs.download.display()
            ));
        }
        if steps.len() == uploads.len() && self.results.exercises.iter().all(|it| it.is_graded) {
            steps.push(match self.setup.rules().scheme() {
                Some(_) => format!(
                    "Compute the final marks with `{}`.",
                    self.command("grade") + " --final"
                ),
                None => "For final marks, add a marking scheme to class.toml.".to_owned(),
            });
        }
        if steps.is_empty() {
            return String::new();
        }
        let lines = steps
            .iter()
            .map(|step| format!("  - {}\n", classroom::one_line(step)));
        format!("\nWhat to do next\n{}", lines.collect::<String>())
    }

    /// Says how an exercise can be closed, unless it is closed for everyone.
    fn closing(&self, standings: &Standings) -> Option<String> {
        let name = &standings.exercise.name;
        let open = standings
            .current()
            .filter(|it| it.is_listed_for_closing() && !it.is_closed());
        let open: Vec<&Entry> = open.collect();
        let is_over = classroom::closing::check_time(self.setup.rules(), name, self.now).is_ok();
        if is_over && open.iter().any(|it| it.can_be_closed(self.now)) {
            let reopened = open
                .iter()
                .filter(|it| matches!(it.closed, Closed::Reopened(_)));
            let reopened = match reopened.count() {
                0 => String::new(),
                number => format!(
                    "Since you closed {name}, a change has reopened it for {}. ",
                    count(number, "student")
                ),
            };
            return Some(format!(
                "{reopened}If the submissions for {name} are complete, and any lost points are right, close it \
                 with `{}`.",
                self.command(&format!("close {name}"))
            ));
        }
        let until = open.iter().filter_map(|it| it.end_of_time).min()?;
        Some(format!(
            "Students can submit {name} until {}. After that, fetch the submissions and grade them again.",
            local_time(until, &standings.zone)
        ))
    }

    /// Returns a command with the flags that find this term.
    fn command(&self, words: &str) -> String {
        let quote = |path: &Path| quoted(&path.to_string_lossy());
        let Location {
            rules, gradebook, ..
        } = self.location;
        let mut text = format!("{} {words}", command());
        if rules.exists() {
            text += &format!(" --class {}", quote(rules));
        }
        if !rules.exists() || !self.setup.owns(gradebook) {
            text += &format!(" --gradebook {}", quote(gradebook));
        }
        text
    }
}
