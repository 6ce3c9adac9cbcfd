//! Failures as text, which runs again without the seed.

use std::fmt;

use crate::{Action, Failure, Step};

/// Writes one step on each line, and then the message, with `#` before each of its lines.
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for step in &self.steps {
            writeln!(f, "{step}")?;
        }
        for line in self.message.lines() {
            writeln!(f, "# {line}")?;
        }
        Ok(())
    }
}

/// The error for a line that is not a valid step of the system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParseError {
    /// The number of the line, counted from 1.
    pub line: usize,
    /// What is wrong.
    pub problem: Problem,
}

/// What is wrong with a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Problem {
    /// It is not written as a step.
    Syntax,
    /// The system has no action of this name.
    UnknownAction,
    /// The step has too many or too few arguments.
    ArgumentCount,
    /// An argument is above its limit.
    AboveLimit,
}

/// Reads a history from the text of a [`Failure`], or from one that a person has written.
pub fn parse(text: &str, actions: &[Action]) -> Result<Vec<Step>, ParseError> {
    let lines = text.lines().map(str::trim).enumerate();
    let steps = lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'));
    steps
        .map(|(index, line)| {
            parse_step(line, actions).map_err(|problem| ParseError {
                line: index + 1,
                problem,
            })
        })
        .collect()
}

fn parse_step(line: &str, actions: &[Action]) -> Result<Step, Problem> {
    let (name, args) = line.split_once('(').ok_or(Problem::Syntax)?;
    let name = name.trim();
    let args = args.strip_suffix(')').ok_or(Problem::Syntax)?.trim();
    let args: Vec<&str> = match args {
        "" => Vec::new(),
        args => args.split(',').map(str::trim).collect(),
    };
    let is_number = |arg: &&str| !arg.is_empty() && arg.bytes().all(|byte| byte.is_ascii_digit());
    if name.is_empty() || !args.iter().all(is_number) {
        return Err(Problem::Syntax);
    }
    let action = actions.iter().find(|action| action.name == name);
    let Action { name, limits } = action.ok_or(Problem::UnknownAction)?;
    if args.len() != limits.len() {
        return Err(Problem::ArgumentCount);
    }
    // A number that does not fit into 64 bits is above every limit.
    let args = args.iter().zip(limits).map(|(arg, limit)| {
        let arg = arg.parse().ok().filter(|arg| arg <= limit);
        arg.ok_or(Problem::AboveLimit)
    });
    Ok(Step {
        name,
        args: args.collect::<Result<_, _>>()?,
    })
}
