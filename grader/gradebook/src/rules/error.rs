//! Why rules cannot be used.

use std::path::PathBuf;

/// Why the rules cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum RulesError {
    /// The file cannot be read.
    #[error("the rules in {} cannot be read: {fault}", path.display())]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// What the system said.
        fault: std::io::Error,
    },
    /// It is not TOML, or says what nobody understands.
    #[error("{} is not a valid rules file:\n{}", path.display(), with_short_lines(fault))]
    NotUnderstood {
        /// The file.
        path: PathBuf,
        /// What is wrong, and where.
        fault: toml::de::Error,
    },
    /// It says something that cannot hold.
    #[error("{}: {fault}", path.display())]
    Impossible {
        /// The file.
        path: PathBuf,
        /// What is wrong, and what to write.
        fault: String,
    },
}

/// The parser quotes the whole line of a fault, however long it is.
fn with_short_lines(fault: &toml::de::Error) -> String {
    const LONGEST: usize = 400;
    let text = fault.to_string();
    let lines = text
        .split('\n')
        .map(|line| match line.char_indices().nth(LONGEST) {
            Some((end, _)) => format!("{}…", line[..end].trim_end()),
            None => line.to_owned(),
        });
    lines.collect::<Vec<_>>().join("\n")
}
