//! What the web page asks of a simulation. Its own files are in the folder `page` of this package.
//!
//! Each request is answered by a fresh process or WebAssembly instance, which plays all moves from the start. So the page
//! holds the only state, and code that panics or never returns loses one request and nothing else.

mod outline;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod server;
#[cfg(test)]
mod tests;
mod view;

use std::io::{self, BufRead, Write};
use std::path::Path;

use serde::Deserialize;
use serde_json::{Value, json};

use crate::hunt::Hunt;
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
    /// The state after these moves. `start` is the first line of a saved game.
    View { start: String, moves: Vec<String> },
    /// Par, hints and solution. The code must have the mistake of this story.
    Hunt { story: String, stories: Texts },
}

/// Reads a request, and writes its answer or `{"error": …}` as the last line: the code that is played may print too.
pub(crate) fn respond(
    protocol: &Protocol,
    folder: &Path,
    input: &mut dyn BufRead,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut text = String::new();
    input.read_to_string(&mut text)?;
    let answer = serde_json::from_str(&text)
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
    )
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
        Request::View { start, moves } => json!(view::after(protocol, &start, &moves)?),
        Request::Hunt { story, stories } => {
            let stories = read(stories)?;
            json!(Hunt::new(protocol, "", story::named(&stories, &story)?, &stories)?.sheet())
        }
    })
}
