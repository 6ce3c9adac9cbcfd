//! Answers the requests of the web page, whose own files are in this package's `page` folder.
//!
//! Each request describes its whole run, so the page holds all state, and code that panics or hangs
//! loses only one request. A story is replayed from its start in a new process or WebAssembly
//! instance. A playground keeps asking the same one, whose [`Service`] continues from the last
//! frame.

mod outline;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod server;
mod stops;
#[cfg(test)]
mod tests;
mod view;

use std::io::{self, BufRead, Read, Write};
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde_json::{Value, json};

use crate::hunt::Hunt;
use crate::lines::{self, MAX_TEXT_BYTES};
use crate::playground::{self, Run, Runner};
use crate::steered::Protocol;
use crate::story::{self, Story};

/// The name and the text of each story. The book sends them, since WebAssembly has no files to
/// read.
type StoryTexts = Option<Vec<(String, String)>>;

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", tag = "ask")]
enum Request {
    /// Lists the stories and the protocol's commands.
    Outline { stories: StoryTexts },
    /// The failing run of a seed, as a story.
    Failure { seed: String },
    /// Where a reader stops in these steps of a story.
    Stops {
        start: String,
        steps: Vec<outline::Step>,
    },
    /// The state after these moves. `start` is the first line of a saved game.
    View {
        start: String,
        moves: Vec<String>,
        #[serde(default)]
        scene: view::Scene,
    },
    /// Returns the par, the hints and the solution of a hunt. The code must contain this story's
    /// mistake.
    Hunt { story: String, stories: StoryTexts },
    /// A playground at this millisecond of its run.
    Frame { run: Run, at: u64 },
    /// Tries runs with random faults for a moment, counting up from this run's seed.
    Search {
        run: Run,
        #[serde(rename = "most_runs")]
        max_runs: u32,
        guarantee: Option<String>,
    },
    /// The few moves that a failing run needs.
    Shrink { run: Run },
    /// These moves as the text of a story.
    Narrate { start: String, moves: Vec<String> },
}

/// Follows each answer of [`Service::respond_to_lines`], on a line of its own.
pub(crate) const END_OF_ANSWER: &str = "\u{4}end of answer";

/// Answers any number of requests.
pub(crate) struct Service {
    protocol: Protocol,
    /// The folder that holds the stories.
    folder: PathBuf,
    runner: Runner,
}

impl Service {
    pub(crate) fn new(protocol: Protocol, folder: &Path) -> Self {
        Self {
            protocol,
            folder: folder.to_owned(),
            runner: Runner::default(),
        }
    }

    /// Reads a request, and writes the answer or `{"error": …}`. The answer is the last line,
    /// because the simulated code may print too. Returns the exit code, which is 2 if the request
    /// is too large.
    pub(crate) fn respond(
        &mut self,
        input: &mut dyn BufRead,
        out: &mut dyn Write,
    ) -> io::Result<u8> {
        let mut request = Vec::new();
        input
            .take(MAX_TEXT_BYTES as u64 + 1)
            .read_to_end(&mut request)?;
        if request.len() > MAX_TEXT_BYTES {
            writeln!(
                out,
                "{}",
                json!({ "error": lines::too_large("The request") })
            )?;
            return Ok(2);
        }
        let answer = serde_json::from_slice(&request)
            .map_err(|error| {
                format!(
                    "The page has sent a request that this version does not know ({error}); \
                     reload it."
                )
            })
            .and_then(|request| self.answer(request));
        let answer = answer.unwrap_or_else(|error| json!({ "error": error }));
        out.write_all(format!("\n{answer}\n").as_bytes())?;
        Ok(0)
    }

    /// Answers one request per line, until the input ends.
    pub(crate) fn respond_to_lines(
        &mut self,
        input: &mut dyn BufRead,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        for line in input.split(b'\n') {
            self.respond(&mut line?.as_slice(), out)?;
            writeln!(out, "{END_OF_ANSWER}")?;
            out.flush()?;
        }
        Ok(())
    }

    fn answer(&mut self, request: Request) -> Result<Value, String> {
        let protocol = &self.protocol;
        let read_stories = |texts: StoryTexts| -> Result<Vec<Story>, String> {
            match texts {
                Some(texts) => story::parse_all(&texts, &protocol.vocabulary),
                None => story::read_any(&self.folder, &protocol.vocabulary),
            }
        };
        Ok(match request {
            Request::Outline { stories } => {
                json!(outline::build(protocol, &read_stories(stories)?))
            }
            Request::Failure { seed } => json!(outline::plot_failure(protocol, &seed)?),
            Request::Stops { start, steps } => json!(stops::find(protocol, &start, &steps)?),
            Request::View {
                start,
                moves,
                scene,
            } => json!(view::replay(protocol, &start, &moves, &scene)?),
            Request::Hunt { story, stories } => {
                let stories = read_stories(stories)?;
                json!(
                    Hunt::new(protocol, "", story::named(&stories, &story)?, &stories)?
                        .into_sheet()
                )
            }
            Request::Frame { run, at } => json!(self.runner.frame(protocol, &run, at)?),
            Request::Search {
                run,
                max_runs,
                guarantee,
            } => {
                json!(playground::search(
                    protocol,
                    &run,
                    max_runs,
                    guarantee.as_deref()
                )?)
            }
            Request::Shrink { run } => json!(playground::shrink(protocol, &run)?),
            Request::Narrate { start, moves } => {
                json!(playground::narrate(protocol, &start, &moves)?)
            }
        })
    }
}
