//! Feeds a game with lines from a terminal or a script.

use std::error::Error;
use std::io::Write;

use rustyline::error::ReadlineError;
use rustyline::history::DefaultHistory;
use rustyline::{CompletionType, Config, Context, Editor};
use spacetime::story::wrap;

use crate::game::Stop;
use crate::prints;
use crate::script::Script;
use crate::session::Session;
use crate::story::is_prose;

const PROMPT: &str = "play> ";
const QUIT: [&str; 2] = ["quit", "exit"];

fn explain(stop: &Stop) -> String {
    match stop {
        Stop::Failed(finding) => wrap("  ✗ ", &finding.to_string()) + "  The line is taken back.\n",
        Stop::Invalid(text) | Stop::Refused(text) => wrap("  error: ", text),
    }
}

/// Plays a script, and prints it as if it were typed. The exit code is 2 after an invalid line, and
/// 1 if the code failed or a hunt was not won.
pub(crate) fn play_script(
    mut session: Session<'_>,
    mut script: Script,
    out: &mut dyn Write,
) -> Result<u8, Box<dyn Error>> {
    let mut code = 0;
    let mut has_command = false;
    while let Some(line) = script.next_line()? {
        has_command |= !is_prose(&line);
        if QUIT.contains(&line.as_str()) {
            break;
        }
        let prompt = if is_prose(&line) { "" } else { PROMPT };
        writeln!(out, "{prompt}{line}")?;
        let answer = prints::limited(|| session.answer(&line));
        code = code.max(match answer {
            Ok(_) => u8::from(session.has_findings()),
            Err(Stop::Failed(_)) => 1,
            Err(_) => 2,
        });
        write!(out, "{}", answer.unwrap_or_else(|stop| explain(&stop)))?;
    }
    match session.hunt {
        Some(hunt) if code < 2 => Ok(u8::from(hunt.is_won != Some(true))),
        _ if has_command => Ok(code),
        _ => Err("the script has no command; add one, or play in a terminal".into()),
    }
}

pub(crate) fn play_at_terminal(session: Session<'_>, out: &mut dyn Write) -> rustyline::Result<()> {
    let config = Config::builder()
        .auto_add_history(true)
        .completion_type(CompletionType::List)
        .build();
    let mut editor: Editor<Session<'_>, DefaultHistory> = Editor::with_config(config)?;
    editor.set_helper(Some(session));
    loop {
        let typed = match editor.readline(PROMPT) {
            Err(ReadlineError::Eof) => return Ok(()),
            Err(ReadlineError::Interrupted) => {
                writeln!(out, "  Type `quit` or press Ctrl-D to leave.")?;
                continue;
            }
            typed => typed?,
        };
        let session = editor.helper_mut().expect("it was set above");
        // A paste may have several lines.
        for line in typed.lines().map(str::trim) {
            if QUIT.contains(&line) {
                return Ok(());
            }
            let line = if line == "?" { "help" } else { line };
            let answer = prints::limited(|| session.answer(line));
            write!(out, "{}", answer.unwrap_or_else(|stop| explain(&stop)))?;
        }
    }
}

impl rustyline::completion::Completer for Session<'_> {
    type Candidate = String;

    fn complete(
        &self,
        line: &str,
        cursor: usize,
        _: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<String>)> {
        let start = line[..cursor]
            .rfind([' ', ';'])
            .map_or(0, |separator| separator + 1);
        let words = self.next_words(&line[..start]).into_iter();
        Ok((
            start,
            words
                .filter(|word| word.starts_with(&line[start..cursor]))
                .map(|word| word + " ")
                .collect(),
        ))
    }
}

impl rustyline::hint::Hinter for Session<'_> {
    type Hint = String;
}
impl rustyline::highlight::Highlighter for Session<'_> {}
impl rustyline::validate::Validator for Session<'_> {}
impl rustyline::Helper for Session<'_> {}
