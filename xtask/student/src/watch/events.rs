//! Waits for a saved file, a key or a resized window.
//!
//! Files are polled, because the system's notifications miss changes on network drives, where many
//! students keep their work.

use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::{Duration, Instant};

use super::keyboard::{Key, Keyboard};
use crate::check::IsObsolete;
use crate::exit::Failure;
use crate::sources;
use crate::terminal::{self, FAINT};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Editors save in several steps, so a run begins only after this long without a change.
const QUIET_PERIOD: Duration = Duration::from_millis(150);

/// The path and hash of each file that the compiler reads. Modification times would miss a file
/// that was copied along with its old time.
type Snapshot = Vec<(PathBuf, u64)>;

pub enum Event {
    Saved,
    Resized,
    Pressed(Key),
}

pub struct Watcher<'a> {
    keyboard: &'a Keyboard,
    folders: Vec<PathBuf>,
    seen: Snapshot,
}

impl<'a> Watcher<'a> {
    pub fn new(keyboard: &'a Keyboard, folders: Vec<PathBuf>) -> Self {
        Self {
            keyboard,
            seen: snapshot(&folders),
            folders,
        }
    }

    /// Repeats `check` until no file changes while it runs. Returns its result and its duration, or
    /// `None` if the student quits first.
    pub fn run<T>(&mut self, check: impl Fn(IsObsolete<'_>) -> T) -> Option<(T, Duration)> {
        if terminal::is_screen() {
            terminal::print(&format!("{FAINT}Checking…{FAINT:#}\r"));
        }
        let has_quit = &self.keyboard.has_quit;
        while !has_quit.load(Ordering::Relaxed) {
            self.seen = wait_until_settled(&self.folders);
            let is_obsolete =
                || has_quit.load(Ordering::Relaxed) || snapshot(&self.folders) != self.seen;
            let started = Instant::now();
            // A running compiler may finish. Killing cargo would leave it behind, writing to the
            // same files as the next one.
            let result = check(&is_obsolete);
            if !is_obsolete() {
                return Some((result, started.elapsed()));
            }
        }
        terminal::print("\n");
        None
    }

    pub fn wait(&self) -> Result<Event, Failure> {
        let size = terminal::screen_size();
        while snapshot(&self.folders) == self.seen {
            if let Some(key) = self.keyboard.poll(POLL_INTERVAL)? {
                return Ok(Event::Pressed(key));
            }
            if terminal::screen_size() != size {
                return Ok(Event::Resized);
            }
        }
        Ok(Event::Saved)
    }
}

fn wait_until_settled(folders: &[PathBuf]) -> Snapshot {
    let mut before = snapshot(folders);
    loop {
        thread::sleep(QUIET_PERIOD);
        let now = snapshot(folders);
        if now == before {
            return now;
        }
        before = now;
    }
}

fn snapshot(folders: &[PathBuf]) -> Snapshot {
    folders
        .iter()
        .flat_map(|folder| sources::hashes(folder, &["rs", "toml", "story"]))
        .collect()
}
