//! The error type for `class.toml`.

use std::path::PathBuf;

use super::typos::Typo;

/// Why the rules cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum RulesError {
    /// The file cannot be read.
    #[error("the rules in {} cannot be read: {fault}", path.display())]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        fault: std::io::Error,
    },
    /// The file is not valid TOML, or has an unknown setting or a value of the wrong type.
    #[error("{} is not a valid rules file:\n{}", path.display(), explain(fault))]
    NotUnderstood {
        /// The file.
        path: PathBuf,
        /// What is wrong, and where.
        fault: toml::de::Error,
    },
    /// A setting has an invalid value.
    #[error("{}: {fault}", path.display())]
    Impossible {
        /// The file.
        path: PathBuf,
        /// What is wrong, and what to write.
        fault: String,
    },
}

/// Renders the parser's error, followed by advice if the line has a common typing mistake.
fn explain(error: &toml::de::Error) -> String {
    let rendered = error.to_string();
    let lines: Vec<String> = rendered.split('\n').map(truncate).collect();
    let mut text = lines.join("\n");
    if let Some(typo) = quoted_line(&rendered).and_then(|line| Typo::find(line, error.message())) {
        text += &format!("help: {typo}\n");
    }
    text
}

/// Extracts the rejected line. The parser's error exposes it only as `12 | line` in its rendering.
fn quoted_line(rendered: &str) -> Option<&str> {
    rendered.lines().find_map(|line| {
        let (number, source) = line.split_once(" | ")?;
        number.parse::<usize>().is_ok().then_some(source)
    })
}

/// Shortens a line, since the parser quotes the file's line however long it is.
fn truncate(line: &str) -> String {
    const MAX_CHARS: usize = 400;
    match line.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", line[..end].trim_end()),
        None => line.to_owned(),
    }
}
