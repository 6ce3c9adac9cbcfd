//! Reads single keys from a Windows console, which reports them without a change of its mode.

use std::io;

use console::{Key, Term};

/// Waits for a key, and returns its character. For keys such as the arrows, the text is empty.
pub fn read_keys() -> io::Result<String> {
    Ok(match Term::stdout().read_key()? {
        Key::Char(character) => character.to_string(),
        Key::Enter => "\n".to_owned(),
        _ => String::new(),
    })
}
