//! `why`: the story of a rule without the rule, with it, and on the student's code.

use std::fs::File;
use std::io::{self, BufRead, Read, Write};
use std::path::Path;

use spacetime::story::{Finding, Frame, Narration, RECORDED, Recording, main_finding, wrap};

use crate::run::{events_text, fails_earlier};
use crate::story::Story;

const MAX_RECORDING_BYTES: u64 = 16 << 20;

pub(crate) fn list(exercise: &str, stories: &[Story]) -> String {
    let width = stories
        .iter()
        .map(|story| story.narration.name.len())
        .max()
        .unwrap_or(0);
    let mut text = if stories
        .iter()
        .all(|story| story.narration.sections.is_empty())
    {
        format!("The stories of {exercise}:\n")
    } else {
        format!("The stories of {exercise}, by section of the handout:\n")
    };
    for Story { narration, .. } in stories {
        let (section, title) = match narration.sections.first() {
            Some(section) => (section.as_str(), narration.title.as_str()),
            None => ("", "a game that you have saved"),
        };
        text += &wrap(&format!("  {section:5} {:width$}  ", narration.name), title);
    }
    text + &format!(
        "Give a section or a name, as in `why {exercise} {}`.\n",
        stories[0].narration.name
    )
}

/// Reads the recorded runs of a story. Returns `None` for a saved game, which has none.
pub(crate) fn read_recording(stories: &Path, name: &str) -> Result<Option<Recording>, String> {
    let path = stories.join(RECORDED).join(format!("{name}.json"));
    let read = || -> io::Result<Recording> {
        let mut bytes = Vec::new();
        File::open(&path)?
            .take(MAX_RECORDING_BYTES + 1)
            .read_to_end(&mut bytes)?;
        if bytes.len() as u64 > MAX_RECORDING_BYTES {
            return Err(io::Error::other(format!(
                "it is larger than {} MiB, which is the limit",
                MAX_RECORDING_BYTES >> 20
            )));
        }
        Ok(serde_json::from_slice(&bytes)?)
    };
    let recording = path.exists().then(read).transpose();
    recording.map_err(|error| {
        format!(
            "cannot read {}: {error}; update the workspace to get it back",
            path.display()
        )
    })
}

pub(crate) struct Narrator<'a> {
    pub(crate) out: &'a mut dyn Write,
    /// The input to wait on between scenes, or `None` if it is not a terminal.
    pub(crate) keys: Option<&'a mut dyn BufRead>,
}

impl Narrator<'_> {
    pub(crate) fn pause(&mut self, prompt: &str) -> io::Result<()> {
        if let Some(keys) = &mut self.keys {
            write!(self.out, "{prompt} ")?;
            self.out.flush()?;
            keys.read_line(&mut String::new())?;
        }
        writeln!(self.out)
    }

    fn heading(&mut self, title: &str, text: &str) -> io::Result<()> {
        write!(
            self.out,
            "{:─<78}\n{}",
            format!("── {title} "),
            wrap("", text)
        )
    }

    fn scene_text(&mut self, narration: &Narration, index: usize) -> io::Result<()> {
        let text = narration.scenes.get(index).map_or("", |scene| &scene.text);
        write!(self.out, "\n{}", wrap(&format!("{}. ", index + 1), text))
    }

    pub(crate) fn show_recording(&mut self, recording: &Recording) -> io::Result<()> {
        let Recording {
            narration,
            without_rule,
            with_rule,
            ..
        } = recording;
        let sections = narration.sections.join(", ");
        let title = format!("{} (handout, {sections})", narration.title);
        writeln!(self.out, "{}", wrap("", &title))?;

        self.heading("Without the rule", &narration.mistake)?;
        for (index, (scene, frame)) in narration.scenes.iter().zip(without_rule).enumerate() {
            self.scene_text(narration, index)?;
            if !scene.question.is_empty() {
                write!(self.out, "\n{}", wrap("   ", &scene.question))?;
                self.pause("   Your prediction, then Enter:")?;
                write!(self.out, "{}", wrap("   ", &scene.answer))?;
                write!(self.out, "\n{}", events_text(frame))?;
            } else if !scene.answer.is_empty() {
                write!(self.out, "{}", wrap("   ", &scene.answer))?;
            }
            write!(
                self.out,
                "{}",
                frame.state_text(Finding::is_broken_guarantee)
            )?;
        }
        self.pause("\nPress Enter for the same run with the rule.")?;

        // With the rule, skip the scenes that both runs share.
        let same = with_rule
            .iter()
            .zip(without_rule)
            .take_while(|(one, other)| one.nodes == other.nodes)
            .count();
        let first = same.min(with_rule.len().saturating_sub(1));
        self.heading(
            "With the rule",
            &format!("{} The runs part in scene {}.", narration.rule, first + 1),
        )?;
        for (index, frame) in with_rule.iter().enumerate().skip(first) {
            self.scene_text(narration, index)?;
            if let Some(scene) = narration.scenes.get(index)
                && !scene.with_rule.is_empty()
            {
                write!(self.out, "{}", wrap("   ", &scene.with_rule))?;
            }
            write!(self.out, "{}", frame.state_text(|_| true))?;
        }
        writeln!(self.out, "  ✓ Every guarantee holds.")?;
        self.pause("\nPress Enter for the same run on your code.")
    }

    /// Shows the last state of a run that passes. A run that fails is shown whole, with the events
    /// of its failing scenes.
    pub(crate) fn show_own_run(
        &mut self,
        narration: &Narration,
        frames: &[Frame],
    ) -> io::Result<()> {
        if main_finding(frames).is_none() {
            let summary = "✓ It passes. A story is only one run, so your code may still break this \
                           rule in another.";
            self.heading("Your code", summary)?;
            return frames.last().map_or(Ok(()), |frame| {
                write!(self.out, "{}", frame.state_text(|_| true))
            });
        }
        let summary = if fails_earlier(frames) {
            "It stops early, so it says nothing about this rule yet. Another part of your code is \
             missing or wrong."
        } else {
            "It fails."
        };
        self.heading("Your code", summary)?;
        for (index, frame) in frames.iter().enumerate() {
            self.scene_text(narration, index)?;
            if !frame.findings.is_empty() {
                write!(self.out, "{}", events_text(frame))?;
            }
            write!(self.out, "{}", frame.state_text(|_| true))?;
        }
        Ok(())
    }
}
