//! What the web page asks of a simulation. Its own files are in the folder `page` of this package.
//!
//! Each request is answered by a fresh process or WebAssembly instance, which plays all moves from the start. So the page
//! holds the only state, and code that panics or never returns loses one request and nothing else.

mod outline;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod server;
mod stops;
#[cfg(test)]
mod tests;
mod view;

use std::io::{self, BufRead, Read, Write};
use std::path::Path;

use serde::Deserialize;
use serde_json::{Value, json};

use crate::hunt::Hunt;
use crate::lines::{self, LARGEST_TEXT};
use crate::steered::Protocol;
use crate::story::{self, Story};

/// The name and the text of each story. The book sends them, since WebAssembly has no files to read.
type Texts = Option<Vec<(String, String)>>;

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", tag = "ask")]
enum Request {
    /// The stories, and the words of the protocol.
    Outline { stories: Texts },
    /// The failing run of a seed, as a story.
    Failure { seed: String },
    /// Where a reader stops in these steps of a story.
    Stops {
        start: String,
        steps: Vec<outline::Step>,
    },
    /// The state after these moves. `start` is the first line of a saved game.
    View { start: String, moves: Vec<String> },
    /// Par, hints and solution. The code must have the mistake of this story.
    Hunt { story: String, stories: Texts },
}

/// Reads a request, and writes its answer or `{"error": …}` as the last line: the code that is played may print too.
/// Returns the exit code, which is 2 for a request that is too large.
pub(crate) fn respond(
    protocol: &Protocol,
    folder: &Path,
    input: &mut dyn BufRead,
    out: &mut dyn Write,
) -> io::Result<u8> {
    let mut request = Vec::new();
    input
        .take(LARGEST_TEXT as u64 + 1)
        .read_to_end(&mut request)?;
    if request.len() > LARGEST_TEXT {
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
                "The page has sent a request that this version does not know ({error}); reload it."
            )
        })
        .and_then(|request| answer(protocol, folder, request));
    writeln!(
        out,
        "\n{}",
        answer.unwrap_or_else(|error| json!({ "error": error }))
    )?;
    Ok(0)
}

fn answer(protocol: &Protocol, folder: &Path, request: Request) -> Result<Value, String> {
    let read = |texts: Texts| -> Result<Vec<Story>, String> {
        match texts {
            Some(texts) => story::parse_all(&texts, &protocol.vocabulary),
            None => story::read_all(folder, &protocol.vocabulary),
        }
    };
    Ok(match request {
        Request::Outline { stories } => json!(outline::of_exercise(protocol, &read(stories)?)),
        Request::Failure { seed } => json!(outline::of_failure(protocol, &seed)?),
        Request::Stops { start, steps } => json!(stops::of_story(protocol, &start, &steps)?),
        Request::View { start, moves } => json!(view::after(protocol, &start, &moves)?),
        Request::Hunt { story, stories } => {
            let stories = read(stories)?;
            json!(Hunt::new(protocol, "", story::named(&stories, &story)?, &stories)?.sheet())
        }
    })
}
