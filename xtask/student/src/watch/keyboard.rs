//! Reads the student's keys: one at a time on a terminal, and otherwise one on each line.

use std::io::IsTerminal;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::Duration;

#[cfg(unix)]
use super::unix::{KeyMode, read_keys};
#[cfg(windows)]
use super::windows::read_keys;
use crate::exit::Failure;
use crate::terminal;

const MAX_PENDING_KEYS: usize = 16;

#[derive(PartialEq)]
pub enum Key {
    Rerun,
    Hint,
    Replay,
    ShowAll,
    Grade,
    Submit,
    Next,
    Quit,
    Unknown(String),
}

impl Key {
    fn parse(text: &str) -> Self {
        match text.trim() {
            "" => Self::Rerun,
            "h" => Self::Hint,
            "r" => Self::Replay,
            "a" => Self::ShowAll,
            "g" => Self::Grade,
            "s" => Self::Submit,
            "n" => Self::Next,
            "q" => Self::Quit,
            other => Self::Unknown(other.to_owned()),
        }
    }
}

pub struct Keyboard {
    keys: Receiver<Result<Key, Failure>>,
    /// Set as soon as `q` is pressed on a terminal, so that it can stop a running test. In piped
    /// input, `q` waits for its turn instead.
    pub has_quit: Arc<AtomicBool>,
    pub needs_enter: bool,
    #[cfg(unix)]
    _mode: Option<KeyMode>,
}

impl Keyboard {
    pub fn open() -> Result<Self, Failure> {
        let is_interactive = std::io::stdin().is_terminal() && terminal::is_screen();
        #[cfg(unix)]
        let mode = is_interactive
            .then(|| KeyMode::enter(std::io::stdin()))
            .transpose()
            .map_err(|error| {
                Failure::setup(format!(
                    "cannot set up the terminal ({error}); set TERM=dumb and try again"
                ))
            })?;

        let (sender, keys) = mpsc::sync_channel(MAX_PENDING_KEYS);
        let has_quit = Arc::new(AtomicBool::new(false));
        let quit_flag = Arc::clone(&has_quit);
        thread::spawn(move || {
            while is_interactive && let Ok(typed) = read_keys() {
                for character in typed.chars() {
                    let key = Key::parse(&character.to_lowercase().to_string());
                    quit_flag.fetch_or(key == Key::Quit, Ordering::Relaxed);
                    let _ = sender.try_send(Ok(key));
                }
            }
            // A terminal that cannot deliver single keys, such as an old Git Bash, gets here too.
            std::iter::from_fn(|| terminal::read_line().transpose())
                .try_for_each(|line| sender.send(line.map(|line| Key::parse(&line))))
        });
        Ok(Self {
            keys,
            has_quit,
            needs_enter: !is_interactive,
            #[cfg(unix)]
            _mode: mode,
        })
    }

    /// Returns the next key, or `None` if there is none within `timeout`.
    pub fn poll(&self, timeout: Duration) -> Result<Option<Key>, Failure> {
        match self.keys.recv_timeout(timeout) {
            Ok(key) => key.map(Some),
            Err(_) if self.has_quit.load(Ordering::Relaxed) => Ok(Some(Key::Quit)),
            Err(RecvTimeoutError::Timeout) => Ok(None),
            // Without any input, as in an editor's task, only the files are watched.
            Err(RecvTimeoutError::Disconnected) => {
                thread::sleep(timeout);
                Ok(None)
            }
        }
    }

    /// Forgets the keys that were pressed during a long wait, which would otherwise wipe its result
    /// off the screen. Lines of input are kept.
    pub fn discard_pending(&self) {
        if !self.needs_enter {
            self.keys.try_iter().for_each(drop);
        }
    }
}
