//! Reads single keys from a Unix terminal.
//!
//! Only line editing and the echo are turned off. In full raw mode, Ctrl-C would no longer stop the
//! compiler and the tests, and the lines that the grader prints would not start at the left edge.

use std::io::{self, Read};
use std::os::fd::{AsFd, OwnedFd};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use rustix::termios::{self, LocalModes, OptionalActions, SpecialCodeIndex, Termios};
use signal_hook::consts::{SIGINT, SIGQUIT, SIGTERM, SIGTSTP};
use signal_hook::iterator::Signals;
use signal_hook::low_level::emulate_default_handler;

/// Makes the terminal deliver keys without Enter. The terminal is restored when this is dropped,
/// and before a signal ends or suspends the program.
pub struct KeyMode {
    terminal: OwnedFd,
    original: Termios,
    /// The settings to return to after Ctrl-Z and `fg`.
    current: Arc<Mutex<Termios>>,
}

impl KeyMode {
    pub fn enter(terminal: impl AsFd) -> io::Result<Self> {
        let terminal = terminal.as_fd().try_clone_to_owned()?;
        let original = termios::tcgetattr(&terminal)?;
        let mut unbuffered = original.clone();
        unbuffered.local_modes -= LocalModes::ICANON | LocalModes::ECHO;
        unbuffered.special_codes[SpecialCodeIndex::VMIN] = 1;
        unbuffered.special_codes[SpecialCodeIndex::VTIME] = 0;

        let mut signals = Signals::new([SIGINT, SIGQUIT, SIGTERM, SIGTSTP])?;
        let current = Arc::new(Mutex::new(unbuffered.clone()));
        let mode = Self {
            terminal: terminal.try_clone()?,
            original: original.clone(),
            current: Arc::clone(&current),
        };
        apply(&terminal, &unbuffered);
        thread::spawn(move || {
            for signal in &mut signals {
                let current = current.lock().unwrap_or_else(PoisonError::into_inner);
                apply(&terminal, &original);
                // This returns only if the program was suspended, and has now been resumed.
                let _ = emulate_default_handler(signal);
                apply(&terminal, &current);
            }
        });
        Ok(mode)
    }
}

impl Drop for KeyMode {
    fn drop(&mut self) {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        *current = self.original.clone();
        apply(&self.terminal, &current);
    }
}

/// Errors are ignored, because they mean that the terminal has been closed.
fn apply(terminal: &OwnedFd, settings: &Termios) {
    let _ = termios::tcsetattr(terminal, OptionalActions::Now, settings);
}

/// Waits for input, and returns the characters that were typed. Keys such as the arrows, which
/// send an escape sequence, are left out.
pub fn read_keys() -> io::Result<String> {
    let mut buffer = [0; 1024];
    let count = io::stdin().read(&mut buffer)?;
    if count == 0 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    let typed = String::from_utf8_lossy(&buffer[..count]);
    Ok(anstream::adapter::strip_str(&typed).to_string())
}

#[cfg(test)]
mod tests {
    use super::{KeyMode, LocalModes, termios};

    #[test]
    fn a_panic_restores_the_terminal() {
        let (_pty, terminal) = pty_process::blocking::open().unwrap();
        let is_in_line_mode = || {
            let modes = termios::tcgetattr(&terminal).unwrap().local_modes;
            modes.contains(LocalModes::ICANON | LocalModes::ECHO)
        };
        let mode = KeyMode::enter(&terminal).unwrap();
        assert!(!is_in_line_mode());
        let watching = std::thread::spawn(move || {
            let _mode = mode;
            panic!("a bug in `watch`");
        });
        assert!(watching.join().is_err());
        assert!(is_in_line_mode());
    }
}
