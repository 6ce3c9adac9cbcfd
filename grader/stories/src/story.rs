//! Reads `.story` files.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};

use spacetime::story::{Narration, Scene};

use crate::game::Start;
use crate::lines;
use crate::words::{self, Vocabulary, first_word};

pub(crate) const EXTENSION: &str = "story";

/// Begins a line that cuts or heals links, in a story whose other moves lose the same messages
/// without it.
pub(crate) const LINKS: &str = "links:";

pub(crate) struct Story {
    pub(crate) narration: Narration,
    pub(crate) start: Start,
    /// Whether exams may use the story. The line `exam: no` turns this off.
    pub(crate) is_examined: bool,
    /// The moves after `par:`.
    pub(crate) par: Vec<String>,
    /// The stories after `also-fits:`. A player could fairly blame their rules for this story's
    /// mistake.
    pub(crate) also_fits: Vec<String>,
    /// For each scene, its commands with their line numbers.
    pub(crate) moves: Vec<Vec<(usize, String)>>,
    /// The numbers of the lines that begin with [`LINKS`].
    pub(crate) link_lines: BTreeSet<usize>,
}

impl Story {
    pub(crate) fn parse(name: &str, text: &str, vocabulary: &Vocabulary) -> Result<Self, String> {
        Self::read(name, text.as_bytes(), vocabulary)
    }

    fn read(name: &str, input: impl BufRead, vocabulary: &Vocabulary) -> Result<Self, String> {
        let mut story = Self {
            narration: Narration::default(),
            start: Start::Nodes(words::split(vocabulary.nodes)),
            is_examined: true,
            par: Vec::new(),
            also_fits: Vec::new(),
            moves: Vec::new(),
            link_lines: BTreeSet::new(),
        };
        name.clone_into(&mut story.narration.name);
        let file = format!("{name}.{EXTENSION}");
        lines::read(&file, input, |number, line| story.add_line(number, line))?;
        if story.moves.iter().all(Vec::is_empty) {
            return Err(format!(
                "{file} has no command; add one, or delete the file"
            ));
        }
        Ok(story)
    }

    /// Returns the commands from which exams and hunts are made, which exclude the [`LINKS`] lines.
    pub(crate) fn lines(&self) -> Vec<String> {
        self.moves
            .iter()
            .flatten()
            .filter(|(number, _)| !self.link_lines.contains(number))
            .map(|(_, line)| line.clone())
            .collect()
    }

    fn add_line(&mut self, number: usize, line: &str) -> Result<(), String> {
        let keyword = first_word(line);
        let rest = line[keyword.len()..].trim();
        match keyword {
            _ if is_comment(line) => {}
            "title:" => append(&mut self.narration.title, rest),
            "sections:" => self.narration.sections = words::split(rest),
            "mistake:" => append(&mut self.narration.mistake, rest),
            "rule:" => append(&mut self.narration.rule, rest),
            "par:" => self.par.extend(
                rest.split(';')
                    .map(|command| words::split(command).join(" ")),
            ),
            "also-fits:" => self.also_fits.extend(words::split(rest)),
            "exam:" if rest == "no" => self.is_examined = false,
            "exam:" => return Err("expected `exam: no`".to_owned()),
            "nodes" | "seed" if !self.moves.is_empty() => {
                return Err(format!("`{keyword}` must come before the first scene"));
            }
            "nodes" | "seed" => self.start = Start::parse(line)?,
            _ => {
                if self
                    .moves
                    .last()
                    .is_none_or(|moves| keyword == ">" && !moves.is_empty())
                {
                    self.moves.push(Vec::new());
                    self.narration.scenes.push(Scene::default());
                }
                let last = self.moves.len() - 1;
                let scene = &mut self.narration.scenes[last];
                match keyword {
                    ">" => append(&mut scene.text, rest),
                    "?" => append(&mut scene.question, rest),
                    "!" => append(&mut scene.answer, rest),
                    "with-rule:" => append(&mut scene.with_rule, rest),
                    "show:" => {
                        let selectors = rest.split(';').map(|it| it.trim().to_owned());
                        scene.shows.extend(selectors);
                    }
                    LINKS => {
                        let is_about_links =
                            |command| ["cut", "heal"].contains(&first_word(command));
                        if !rest.split(';').all(is_about_links) {
                            return Err(format!("expected only `cut` and `heal` after `{LINKS}`"));
                        }
                        self.link_lines.insert(number);
                        self.moves[last].push((number, rest.to_owned()));
                    }
                    _ => self.moves[last].push((number, line.to_owned())),
                }
            }
        }
        Ok(())
    }
}

fn is_comment(line: &str) -> bool {
    line.is_empty() || line.starts_with('#')
}

/// Whether a line of a story is for its reader only.
pub(crate) fn is_prose(line: &str) -> bool {
    is_comment(line)
        || [
            "title:",
            "sections:",
            "mistake:",
            "rule:",
            "exam:",
            "par:",
            "also-fits:",
            ">",
            "?",
            "!",
            "with-rule:",
            "show:",
        ]
        .contains(&first_word(line))
}

pub(crate) fn is_check(command: &str) -> bool {
    ["expect", "given"].contains(&first_word(command))
}

fn append(text: &mut String, more: &str) {
    if !text.is_empty() {
        text.push(' ');
    }
    text.push_str(more);
}

/// Writes moves as a story without narration.
pub(crate) fn script(start: &Start, moves: &[String]) -> String {
    let first = start.line() + "\n";
    moves.iter().fold(first, |text, line| text + line + "\n")
}

pub(crate) fn named<'a>(stories: &'a [Story], name: &str) -> Result<&'a Story, String> {
    let story = stories.iter().find(|story| story.narration.name == name);
    story.ok_or_else(|| format!("there is no story `{name}`"))
}

/// Reads the stories of an exercise, which must have at least one.
pub(crate) fn read_all(folder: &Path, vocabulary: &Vocabulary) -> Result<Vec<Story>, String> {
    let stories = read_any(folder, vocabulary)?;
    if stories.is_empty() {
        return Err(format!(
            "{} has no story; save a game in `play`, or update the workspace to get back the \
             stories of an exercise",
            folder.display()
        ));
    }
    Ok(stories)
}

/// Reads the stories in `folder`, in the order of [`sorted`]. The folder may be empty or missing.
pub(crate) fn read_any(folder: &Path, vocabulary: &Vocabulary) -> Result<Vec<Story>, String> {
    if !folder.exists() {
        return Ok(Vec::new());
    }
    let unreadable = |path: &Path, error| format!("cannot read {}: {error}", path.display());
    let paths: Vec<PathBuf> = std::fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect())
        .map_err(|error| unreadable(folder, error))?;
    let mut stories = Vec::new();
    for path in paths.iter().filter(|path| {
        path.extension()
            .is_some_and(|extension| extension == EXTENSION)
    }) {
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        // Editors and macOS leave such files beside the real ones.
        if !name.starts_with('.') {
            let file = File::open(path).map_err(|error| unreadable(path, error))?;
            stories.push(Story::read(&name, BufReader::new(file), vocabulary)?);
        }
    }
    Ok(sorted(stories))
}

/// Parses stories from their names and texts, and returns them in the order of [`sorted`].
pub(crate) fn parse_all(
    texts: &[(String, String)],
    vocabulary: &Vocabulary,
) -> Result<Vec<Story>, String> {
    let parsed = texts
        .iter()
        .map(|(name, text)| Story::parse(name, text, vocabulary));
    parsed.collect::<Result<_, _>>().map(sorted)
}

/// Sorts stories by their section of the handout. Saved games come last.
fn sorted(mut stories: Vec<Story>) -> Vec<Story> {
    stories.sort_by_cached_key(|Story { narration, .. }| {
        let numbers = narration
            .sections
            .iter()
            .take(1)
            .flat_map(|section| section.split('.'));
        let numbers: Vec<u32> = numbers.filter_map(|number| number.parse().ok()).collect();
        (numbers.is_empty(), numbers, narration.name.clone())
    });
    stories
}
