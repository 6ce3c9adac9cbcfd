//! The words that a protocol understands, suggestions for mistyped ones, and the wording of its
//! findings.

use spacetime::story::Finding;
use testbed::Broken;

/// Words with more bytes than this get no suggestion, because comparing them takes quadratic time.
const MAX_COMPARED_LEN: usize = 100;
/// Limits how much of a message, a fact or a panic is shown.
const MAX_SHOWN_CHARS: usize = 500;
const MAX_SHOWN_LINES: usize = 10;

/// A copy of a `Playable`'s constants. Code that reads them from here need not be generic, so it is
/// compiled only once for all exercises.
#[derive(Clone, Copy)]
pub(crate) struct Vocabulary {
    pub(crate) nodes: &'static str,
    pub(crate) introduction: &'static str,
    pub(crate) kinds: &'static [&'static str],
    pub(crate) timers: &'static [&'static str],
    /// The usage and the help text of each input.
    pub(crate) inputs: &'static [(&'static str, &'static str)],
    /// The usage, the help text and the expansion of each extra command.
    pub(crate) shorthands: &'static [(&'static str, &'static str, &'static str)],
    /// The reason why a crashed node must stay down, if it must.
    pub(crate) no_restart: Option<&'static str>,
    /// Patterns of moves, each with the sentence that the page shows for a match.
    pub(crate) sentences: &'static [(&'static str, &'static str)],
    /// Guarantees, each with a sentence that says what harm is done when it breaks.
    pub(crate) harms: &'static [(&'static str, &'static str)],
    pub(crate) title: fn(&str) -> String,
}

impl Vocabulary {
    pub(crate) fn input_names(&self) -> Vec<&'static str> {
        let mut names: Vec<&str> = self
            .inputs
            .iter()
            .map(|(usage, _)| first_word(usage))
            .collect();
        names.dedup();
        names
    }

    /// Returns a finding as the page shows it. A broken guarantee is described by its harm.
    pub(crate) fn verdict(&self, finding: &Finding) -> String {
        if let Finding::Broken { guarantee, details } = finding
            && let Some((_, harm)) = self.harms.iter().find(|(name, _)| name == guarantee)
        {
            format!("{}: {details}.", harm.trim_end_matches('.'))
        } else {
            finding.to_string()
        }
    }
}

pub(crate) fn finding_of(broken: &Broken) -> Finding {
    Finding::Broken {
        guarantee: broken.rule().to_owned(),
        details: shorten(broken.message().to_owned()),
    }
}

pub(crate) fn first_word(text: &str) -> &str {
    text.split_whitespace().next().unwrap_or_default()
}

pub(crate) fn split(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

/// Replaces tabs and no-break spaces, which are common in text copied from a web page or a slide.
pub(crate) fn with_plain_spaces(text: &str) -> String {
    text.replace(char::is_whitespace, " ")
}

/// Returns the index of `word` in `known`. The error calls it an unknown `what`, and suggests
/// alternatives.
pub(crate) fn position(what: &str, word: &str, known: &[impl AsRef<str>]) -> Result<usize, String> {
    let known: Vec<&str> = known.iter().map(AsRef::as_ref).collect();
    known.iter().position(|name| *name == word).ok_or_else(|| {
        let distance =
            |name: &str| strsim::damerau_levenshtein(&word.to_lowercase(), &name.to_lowercase());
        let comparable = known
            .iter()
            .filter(|name| name.len().max(word.len()) <= MAX_COMPARED_LEN);
        // Suggest a name only if at most a third of it is mistyped.
        let advice = match comparable.min_by_key(|name| distance(name)) {
            Some(near) if distance(near) <= near.len() / 3 => format!("did you mean `{near}`?"),
            _ if known.is_empty() => "there is none".to_owned(),
            _ => format!("expected one of: {}", known.join(", ")),
        };
        format!("unknown {what} `{word}`; {advice}")
    })
}

/// Reads a seed as a report prints it.
pub(crate) fn seed(text: &str) -> Result<u64, String> {
    testbed::parse_seed(text).ok_or_else(|| {
        format!("`{text}` is not a seed; copy it from a failed run, such as 0x5f3c9a10d2e4b687")
    })
}

/// Shortens a message, a fact or a panic from the simulated code. A text that exceeds the limits is
/// joined into one line, and its middle is cut out if it is still too long.
pub(crate) fn shorten(text: String) -> String {
    if text.len() <= MAX_SHOWN_CHARS && text.lines().count() <= MAX_SHOWN_LINES {
        return text;
    }
    let mut characters: Vec<_> = text.replace('\n', " ").chars().collect();
    if characters.len() > MAX_SHOWN_CHARS {
        let middle = MAX_SHOWN_CHARS / 2..characters.len() - MAX_SHOWN_CHARS / 4;
        let note = format!(" … (cut: {} characters) … ", middle.len());
        characters.splice(middle, note.chars());
    }
    characters.into_iter().collect()
}
